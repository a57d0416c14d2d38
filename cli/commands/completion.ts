// `samsa completion`: prints the script by which a shell completes samsa's command lines.

import { defineCommand } from '../command/command.ts'
import { write } from '../command/io.ts'
import { UsageError } from '../errors.ts'

const bash = `_samsa() {
  local IFS=$'\\n' line
  local words=("\${COMP_WORDS[@]:1:COMP_CWORD}")
  COMPREPLY=()
  while read -r line; do
    if [ "$line" = :files ]; then
      compopt -o filenames 2>/dev/null
      COMPREPLY=($(compgen -f -- "\${COMP_WORDS[COMP_CWORD]}"))
      return
    fi
    COMPREPLY+=("\${line%%$'\\t'*}")
  done < <(samsa __complete -- "\${words[@]}" 2>/dev/null)
  if [[ \${COMPREPLY[0]} == *= ]]; then compopt -o nospace 2>/dev/null; fi
}
complete -F _samsa samsa
`

const zsh = `#compdef samsa
_samsa() {
  local -a found
  local line
  while IFS= read -r line; do
    if [[ $line == :files ]]; then
      _files
      return
    fi
    found+=("\${\${line//:/\\\\:}/$'\\t'/:}")
  done < <(samsa __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)
  if [[ $found[1] == *= ]]; then _describe samsa found -S ''; else _describe samsa found; fi
}
compdef _samsa samsa
`

const fish = `function __samsa_complete
  set -l words (commandline -opc)
  set -l found (samsa __complete -- $words[2..] (commandline -ct) 2>/dev/null)
  if test "$found" = :files
    __fish_complete_path (commandline -ct)
  else
    printf '%s\\n' $found
  end
end
complete -c samsa -f -a '(__samsa_complete)'
`

const scripts: Readonly<Record<string, string>> = { bash, zsh, fish }

export const completion = defineCommand({
  positionals: 'bash|zsh|fish',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  notes: `Load it in the shell's own start file:
  bash  echo 'source <(samsa completion bash)' >> ~/.bashrc
  zsh   echo 'source <(samsa completion zsh)' >> ~/.zshrc   (after compinit)
  fish  samsa completion fish > ~/.config/fish/completions/samsa.fish`,
  async run({ positionals: [shell = ''], io }) {
    const script = scripts[shell]
    if (script === undefined) throw new UsageError(`'${shell}' is none of bash, zsh, fish`)
    await write(io.stdout, script)
  },
})
