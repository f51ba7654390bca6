using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Dcron.Cli.Commands;

/// <summary>Prints the library's help for a command, followed by examples. The top-level summary fits 80 columns by 40
/// lines.</summary>
internal sealed class Help(HelpAction defaultHelpAction) : SynchronousCommandLineAction
{
    private const string TopLevelHelpText = """
        Usage: dcron COMMAND [options]     Manages a Dcron cluster, the distributed cron

        Everyday
          status      Show whether the cluster and its jobs are healthy
          job         List, create, edit, pause and delete jobs
          run         Run a job now
          rerun       Repeat a failed run, and continue with its dependent jobs
          logs        Print a job's output
          why         Explain why a job did or did not run
          report      Group failed runs by cause: last night, or as in 'report 2h'
          alert       Acknowledge and silence alerts, and set up channels

        Jobs
          execution   List, inspect and kill runs
          bulk        Edit, pause or delete many jobs, and undo changes
          calendar    Manage the days on which jobs do not run
          crontab     Import and export crontabs
          check       Check job files and crontabs without a server

        Cluster
          doctor      Diagnose problems and recommend fixes
          node        List, drain and invite nodes
          backup      Back up and restore the cluster

        Access
          login       Sign in to a cluster
          context     Switch between clusters
          token       Manage API tokens

        Examples
          dcron job create backup --schedule '0 3 * * *' -- /usr/local/bin/backup
          dcron job list
          dcron run backup --follow

        Options: --endpoint URL, --context NAME, --output json
        Exit codes: 0 success, 1 refused or failed, 2 usage error, 3 server unreachable
        'dcron COMMAND --help' explains a command. 'dcron help all' lists every one.
        """;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        var output = parseResult.InvocationConfiguration.Output;
        if (command is RootCommand)
        {
            output.WriteLine(TopLevelHelpText);
            return 0;
        }

        // The library prints nothing for a hidden command.
        command.Hidden = false;
        defaultHelpAction.Invoke(parseResult);
        List<Verb> verbs = command is Verb verb
            ? [verb]
            : [.. command.Subcommands.OfType<Verb>().Where(child => !child.Hidden)];
        if (verbs.Count > 0)
            output.WriteLine(verbs.Count == 1 ? "Example:" : "Examples:");
        foreach (var example in verbs)
            output.WriteLine("  " + example.Example);
        return 0;
    }

    /// <summary>Every command with the first sentence of its description, and the global options.</summary>
    public static void PrintAllCommands(RootCommand root, TextWriter output)
    {
        output.WriteLine("Commands:");
        Print(root, "dcron");
        output.WriteLine();
        output.WriteLine("Options of every command:");
        foreach (var option in root.Options.Where(option => option.Recursive))
            output.WriteLine($"  {option.Name, -32} {option.Description}");

        void Print(Command parent, string path)
        {
            foreach (var command in parent.Subcommands)
            {
                var aliases = command.Aliases.Count > 0 ? $" Alias: {string.Join(", ", command.Aliases)}." : "";
                var about = command.Hidden
                    ? "An older spelling that keeps working."
                    : command.Description!.Split(". ")[0].TrimEnd('.') + ".";
                output.WriteLine($"  {$"{path} {command.Name}", -32} {about}{aliases}");
                if (!command.Hidden)
                    Print(command, $"{path} {command.Name}");
            }
        }
    }
}
