namespace Dcron.SystemTests.Packages;

internal static class Manual
{
    public static IReadOnlyList<string> ReadCodeBlocks(string page, string language) =>
        [
            .. File.ReadAllText(Repository.PathOf(page))
                .ReplaceLineEndings("\n")
                .Split($"```{language}\n")
                .Skip(1)
                .Select(rest => rest.Split("```")[0]),
        ];
}
