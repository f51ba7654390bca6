namespace Dcron.SystemTests.Packages;

internal static class Manual
{
    /// <summary>Returns the page's fenced code blocks in the given language.</summary>
    public static IReadOnlyList<string> ReadCodeBlocks(string page, string language) =>
        [
            .. File.ReadAllText(Repository.PathOf(page))
                .ReplaceLineEndings("\n")
                .Split($"```{language}\n")
                .Skip(1)
                .Select(rest => rest.Split("```")[0]),
        ];
}
