using Dcron.Cli.Commands;

namespace Dcron.Cli.Completion;

/// <summary>Prints a shell completion script. The script calls <c>dcron</c> with the <c>[suggest]</c> directive of
/// System.CommandLine.</summary>
internal static class CompletionVerb
{
    // The library matches substrings, so the scripts filter its suggestions by prefix.
    private const string BashScript = """
        _dcron() {
          local IFS=$'\n'
          COMPREPLY=($(compgen -W "$(dcron "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _dcron dcron
        """;

    private const string ZshScript = """
        #compdef dcron
        _dcron() {
          local line="${(j: :)words[1,CURRENT]}"
          compadd -- ${(f)"$(dcron "[suggest:${#line}]" "$line" 2>/dev/null)"}
        }
        compdef _dcron dcron
        # As a file of $fpath this is the body of _dcron itself, called to complete.
        [[ ${funcstack[1]} != _dcron ]] || _dcron
        """;

    private const string FishScript = """
        function __dcron_suggest
          set -l line (commandline -cp)
          dcron "[suggest:"(string length -- "$line")"]" "$line" 2>/dev/null
        end
        complete -c dcron -f -a '(__dcron_suggest)'
        """;

    private const string PowerShellScript = """
        Register-ArgumentCompleter -Native -CommandName dcron -ScriptBlock {
          param($word, $call, $position)
          $line = $call.ToString().PadRight($position)
          dcron "[suggest:$position]" $line 2>$null | Where-Object { $_ -like "$word*" } |
            ForEach-Object { [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $_) }
        }
        """;

    private static readonly Dictionary<string, string> ScriptsByShell = new()
    {
        ["bash"] = BashScript,
        ["zsh"] = ZshScript,
        ["fish"] = FishScript,
        ["powershell"] = PowerShellScript,
    };

    public static Verb Build(GlobalOptions options)
    {
        var shell = new Argument<string>("SHELL") { Description = $"One of {string.Join(", ", ScriptsByShell.Keys)}." };
        shell.AcceptOnlyFromAmong([.. ScriptsByShell.Keys]);
        return new Verb(
            "completion",
            "Prints a shell completion script for commands, options, job names and node names.",
            "dcron completion bash > /etc/bash_completion.d/dcron",
            options,
            (parsed, session, _) =>
            {
                session.Terminal.Out.WriteLine(ScriptsByShell[parsed.GetRequiredValue(shell)]);
                return Task.CompletedTask;
            }
        )
        {
            shell,
        };
    }
}
