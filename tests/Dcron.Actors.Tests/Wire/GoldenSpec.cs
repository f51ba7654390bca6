using Dcron.Actors.Wire;

namespace Dcron.Actors.Tests.Wire;

/// <summary>golden-v1.txt holds each sample as it was first serialized, with one name and base64 value per line.
/// Existing journals contain such bytes, so lines may be added but never changed.</summary>
public sealed class GoldenSpec
{
    private static readonly Dictionary<string, byte[]> Golden = ReadAll("golden-v1.txt");

    public static TheoryData<string> Names => [.. Golden.Keys];

    [Theory, MemberData(nameof(Names))]
    public void Deserializes_the_golden_bytes_of_each_sample(string name)
    {
        var (_, value) = Samples.All.Single(sample => sample.Name == name);

        var read = WireTable.ByManifest[name.Split('.')[0]].Deserialize(Golden[name]);

        Assert.Equal(Shape.Describe(value), Shape.Describe(read));
    }

    [Fact]
    public void The_golden_file_contains_every_sample()
    {
        var missing = Samples
            .All.Where(sample => !Golden.ContainsKey(sample.Name))
            .Select(sample => FormatGoldenLine(sample.Name, sample.Value))
            .ToList();

        Assert.True(missing.Count == 0, "Add these lines to golden-v1.txt:\n" + string.Join('\n', missing));
    }

    private static string FormatGoldenLine(string name, object value) =>
        $"{name} {Convert.ToBase64String(WireTable.ByType[value.GetType()].Serialize(value))}".TrimEnd();

    private static Dictionary<string, byte[]> ReadAll(string file)
    {
        using var stream = typeof(GoldenSpec).Assembly.GetManifestResourceStream(file)!;
        using var reader = new StreamReader(stream);
        return reader
            .ReadToEnd()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' '))
            .ToDictionary(parts => parts[0], parts => Convert.FromBase64String(parts.ElementAtOrDefault(1) ?? ""));
    }
}
