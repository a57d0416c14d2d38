// The events of the core of a partition of `__transaction_state`, and its responses. Requests have
// the token of their response.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { CommonEvent } from '../led-shard.ts'
import type { TopicPartitions, Transaction } from './transaction.ts'

declare const respondedWith: unique symbol

/** Identifies a waiting request; LedShard maps it to the caller. */
export type Token<Response> = number & { readonly [respondedWith]?: (response: Response) => void }

export interface ProducerIdAndEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface ProducerResponse extends ProducerIdAndEpoch {
  readonly error: KafkaErrorName
}

/** The result of a request for a new producer id. Events have it only when they are repeated. */
export type Allocated =
  | { readonly type: 'id'; readonly producerId: number }
  | { readonly type: 'refused'; readonly error: KafkaErrorName }

export interface InitProducerEvent {
  readonly type: 'initProducer'
  readonly transactionalId: string
  readonly token: Token<ProducerResponse>
  readonly timeoutMs: number
  /** The id and epoch with which the producer wants to continue (KIP-360). */
  readonly expected: ProducerIdAndEpoch | null
  readonly allocated?: Allocated
}

export interface AddPartitionsEvent extends ProducerIdAndEpoch {
  readonly type: 'addPartitions'
  readonly transactionalId: string
  readonly token: Token<KafkaErrorName>
  readonly partitions: TopicPartitions
  /** The client's transaction.version: from 2 on brokers add its partitions. */
  readonly clientVersion: number
  /** Which errors the producer gets after a timeout (recovery.ts). */
  readonly knowsAbortableError: boolean
}

/** Asks whether the partitions were added to the transaction (KIP-890). */
export interface VerifyPartitionsEvent extends ProducerIdAndEpoch {
  readonly type: 'verifyPartitions'
  readonly transactionalId: string
  readonly token: Token<VerifyResponse>
  readonly partitions: TopicPartitions
}

/** One error for all partitions, or the partitions that are in the transaction. */
export type VerifyResponse =
  | { readonly type: 'refused'; readonly error: KafkaErrorName }
  | { readonly type: 'known'; readonly partitions: TopicPartitions }

export interface EndTransactionEvent extends ProducerIdAndEpoch {
  readonly type: 'endTransaction'
  readonly transactionalId: string
  readonly token: Token<ProducerResponse>
  readonly isCommit: boolean
  readonly clientVersion: number
  readonly allocated?: Allocated
}

export interface DescribeEvent {
  readonly type: 'describe'
  readonly transactionalId: string
  readonly token: Token<Transaction | null>
}

export type TransactionRequest =
  | InitProducerEvent
  | AddPartitionsEvent
  | VerifyPartitionsEvent
  | EndTransactionEvent
  | DescribeEvent

export type TransactionEvent =
  | TransactionRequest
  | CommonEvent
  /** Markers of this producer and epoch were written to these partitions. */
  | {
      readonly type: 'markersWritten'
      readonly transactionalId: string
      readonly producerId: number
      readonly producerEpoch: number
      readonly partitions: TopicPartitions
    }
  /** Retries to write the final record of a transaction. */
  | { readonly type: 'completeAgain'; readonly transactionalId: string }
  | { readonly type: 'abortTimedOut' }
  | { readonly type: 'removeExpired' }
