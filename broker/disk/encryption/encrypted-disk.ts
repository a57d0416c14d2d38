// A disk that encrypts segments and passes all other files through. A segment's first bytes show
// whether it is encrypted: both kinds can coexist, and a file with data never changes its kind.
// Encrypted files are recognized even without keys, so that they are not mistaken for damaged ones.

import type { Disk, DiskFile, FileStatus, OpenMode } from '../disk.ts'
import { FileDamagedError } from '../disk-errors.ts'
import { EncryptedFile, type FileKey } from './encrypted-file.ts'
import {
  fileHeaderBytes,
  isEncrypted,
  makeFileKey,
  masterKeyId,
  openFileKey,
} from './file-header.ts'
import type { MasterKeys } from './master-keys.ts'
import { ScratchMemory } from './scratch-memory.ts'

/** The file is intact, but its key is not available. */
export class KeyMissingError extends Error {
  override readonly name = 'KeyMissingError'
  readonly keyId: string

  constructor(path: string, keyId: string, problem: string) {
    super(`${path} is encrypted by the key "${keyId}", ${problem}`)
    this.keyId = keyId
  }
}

export interface Encryption {
  /** Null if no keys are configured; encrypted files cannot be read then. */
  readonly keys: MasterKeys | null
  /** Whether new segments are encrypted. */
  readonly isOn: boolean
}

/** Segment files, including the cleaner's and those that wait for deletion. */
const segmentName = /\.log(?:\.(?:cleaned|swap|deleted))?$/

export class EncryptedDisk implements Disk {
  readonly #disk: Disk
  readonly #encryption: Encryption
  readonly #memory = new ScratchMemory()
  readonly readFile: Disk['readFile']
  readonly list: Disk['list']
  readonly makeDirectory: Disk['makeDirectory']
  readonly makeFolderWith: Disk['makeFolderWith']
  readonly rename: Disk['rename']
  readonly remove: Disk['remove']
  readonly syncDirectory: Disk['syncDirectory']
  readonly space: Disk['space']
  readonly lock: Disk['lock']

  constructor(disk: Disk, encryption: Encryption) {
    this.#disk = disk
    this.#encryption = encryption
    this.readFile = disk.readFile.bind(disk)
    this.list = disk.list.bind(disk)
    this.makeDirectory = disk.makeDirectory.bind(disk)
    this.makeFolderWith = disk.makeFolderWith.bind(disk)
    this.rename = disk.rename.bind(disk)
    this.remove = disk.remove.bind(disk)
    this.syncDirectory = disk.syncDirectory.bind(disk)
    this.space = disk.space.bind(disk)
    this.lock = disk.lock.bind(disk)
  }

  /** Rejects with a KeyMissingError or a FileDamagedError if the file cannot be decrypted. */
  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const file = await this.#disk.open(path, mode)
    if (!segmentName.test(path)) return file
    try {
      return await this.#opened(file, path, mode)
    } catch (error) {
      await file.close()
      throw error
    }
  }

  async #opened(file: DiskFile, path: string, mode: OpenMode): Promise<DiskFile> {
    const start = Buffer.alloc(fileHeaderBytes)
    const count = await file.read(start, 0, fileHeaderBytes, 0)
    const isWhole = count === fileHeaderBytes
    if (count > 0 && !isEncrypted(start.subarray(0, count))) return file
    // A file with an incomplete header has no data yet, so it can get a new key.
    const fileKey = isWhole ? await this.#keyOf(start, path) : await this.#newKey(mode)
    if (fileKey === null) return file
    const encrypted = new EncryptedFile(file, fileKey, this.#memory, () => this.#newKey(mode))
    await encrypted.load(count === 0 ? 0 : await file.sizeBytes())
    return encrypted
  }

  /** Null if the file is not to be encrypted. */
  async #newKey(mode: OpenMode): Promise<FileKey | null> {
    const { keys, isOn } = this.#encryption
    if (keys === null || !isOn || mode === 'read') return null
    const { id, key } = await keys.newest()
    return makeFileKey(id, key)
  }

  async #keyOf(header: Buffer, path: string): Promise<FileKey> {
    const id = masterKeyId(header)
    if (id === null) throw new FileDamagedError(`${path} begins with a damaged header`)
    const { keys } = this.#encryption
    if (keys === null) {
      const fix = 'and this node has no keys: give samsa.log.encryption.key.file a file that has it'
      throw new KeyMissingError(path, id, fix)
    }
    const master = await keys.get(id)
    if (master === undefined) {
      throw new KeyMissingError(path, id, `which ${keys.path} does not have: put it back there`)
    }
    const key = openFileKey(header, master)
    if (key === null) {
      const fix = `and ${keys.path} has another one of that name: put the one before back there`
      throw new KeyMissingError(path, id, fix)
    }
    return { key, header }
  }

  /** The size of an encrypted file is that of its plain bytes. */
  async status(path: string): Promise<FileStatus | null> {
    const status = await this.#disk.status(path)
    if (status === null || status.sizeBytes === 0 || !segmentName.test(path)) return status
    const file = await this.open(path, 'read')
    await file.close()
    return file instanceof EncryptedFile ? { ...status, sizeBytes: await file.sizeBytes() } : status
  }
}
