namespace Dcron.Cli.Output;

/// <summary>Warns of nodes that have not confirmed a change and may still start armed attempts.</summary>
internal static class UnreachedNodeWarning
{
    public static void PrintIfAny(Terminal terminal, IEnumerable<string> unreached)
    {
        var nodes = unreached.Distinct().ToList();
        if (nodes.Count > 0)
            terminal.PrintNote(
                $"Not confirmed by {string.Join(", ", nodes)}: armed attempts and watched crontab lines may still start there."
            );
    }
}
