using Dcron.Cli.Commands;

namespace Dcron.Cli.Pbm;

/// <summary>Runs and tab-completes a node's operator commands. A palette is a group of commands.</summary>
internal sealed class OpsCommandClient(DcronApiClient api)
{
    private IReadOnlyList<OpsPaletteResponse>? cachedCommandGroups;

    /// <summary>Runs a command and streams its output.</summary>
    /// <exception cref="Failure">The server rejected the command or is unreachable.</exception>
    public async Task RunAsync(string line, TextWriter output, CancellationToken cancel)
    {
        await foreach (var outputLine in api.RunOpsAsync(line, cancel))
        {
            output.WriteLine(outputLine);
            output.Flush();
        }
    }

    public async Task<IReadOnlyList<string>> GetCompletionsAsync(string text, CancellationToken cancel)
    {
        cachedCommandGroups ??= (await api.GetOpsPalettesAsync(cancel)).Value.Items;
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var done = text.EndsWith(' ') || words.Length == 0 ? words : words[..^1];
        if (done.Length == 0)
            return [.. cachedCommandGroups.Select(each => each.Name), "help", "exit"];
        if (done is ["help"])
            return [.. cachedCommandGroups.Select(each => each.Name)];
        if (cachedCommandGroups.FirstOrDefault(palette => palette.Name == done[0]) is not { } palette)
            return [];
        if (done.Length == 1)
            return [.. palette.Commands.Select(command => command.Name)];

        var arguments = palette.Commands.FirstOrDefault(command => command.Name == done[1])?.Arguments ?? [];
        if (arguments.FirstOrDefault(argument => argument.Switch == done[^1]) is { } named)
            return await GetValueCompletionsAsync(named, cancel);
        var switches = arguments.Select(argument => argument.Switch).Where(each => !done.Contains(each));
        return done.Length == 2 && arguments.Count > 0
            ? [.. switches, .. await GetValueCompletionsAsync(arguments[0], cancel)]
            : [.. switches];
    }

    private async Task<IReadOnlyList<string>> GetValueCompletionsAsync(
        OpsArgumentItem argument,
        CancellationToken cancel
    ) =>
        argument.Name switch
        {
            "job" => [.. await Suggestions.ListJobNamesAsync(api, "", cancel)],
            "node" => [.. await Suggestions.ListNodeNamesAsync(api, "", cancel)],
            _ => [],
        };
}
