namespace Dcron.Core.Tests;

/// <summary>
/// A line of C# has at most 160 characters. Some are older than this check: long-lines.txt says how many of them a file has. That only
/// shrinks.
/// </summary>
public sealed class LineLengthSpec
{
    private const int Longest = 160;

    private static readonly string List = Path.Combine(Repository.Root, "tests", "Dcron.Core.Tests", "long-lines.txt");

    [Fact]
    public void Has_no_new_line_that_is_too_long()
    {
        var allowed = File.ReadLines(List).Select(line => line.Split(' ')).ToDictionary(parts => parts[0], parts => int.Parse(parts[1]));
        var found = new[] { "src", "tests", "bench" }.SelectMany(SourceTree.FilesIn).Where(file => file.EndsWith(".cs", StringComparison.Ordinal))
            .ToDictionary(file => Path.GetRelativePath(Repository.Root, file).Replace('\\', '/'), TooLongIn)
            .Where(file => file.Value.Count > 0).OrderBy(file => file.Key, StringComparer.Ordinal).ToList();

        var worse = found.Where(file => file.Value.Count > allowed.GetValueOrDefault(file.Key)).ToList();
        Assert.True(worse.Count == 0, string.Join('\n', worse.Select(file =>
            $"{file.Key}: {allowed.GetValueOrDefault(file.Key)} lines may have more than {Longest} characters; these have: {string.Join(", ", file.Value)}")));

        var stale = allowed.Where(file => file.Value > found.Where(f => f.Key == file.Key).Sum(f => f.Value.Count)).Select(file => file.Key).ToList();
        Assert.True(stale.Count == 0, $"These files have fewer long lines than {List} allows. Lower or remove their entries:\n{string.Join('\n', stale)}");
    }

    private static List<int> TooLongIn(string file) =>
        [.. File.ReadLines(file).Index().Where(line => line.Item.Length > Longest).Select(line => line.Index + 1)];
}
