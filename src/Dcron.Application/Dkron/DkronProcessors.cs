using Processors = System.Collections.Immutable.ImmutableSortedDictionary<
    string,
    System.Collections.Immutable.ImmutableSortedDictionary<string, string>
>;

namespace Dcron.Application.Dkron;

/// <summary>Converts Dkron's output processors to and from Dcron's output copies.</summary>
internal static class DkronProcessors
{
    private const string DefaultLogDirectory = "/var/log/dkron";

    private static readonly (string Name, OutputPlace To)[] SupportedProcessors =
    [
        ("log", OutputPlace.Log),
        ("files", OutputPlace.File),
        ("syslog", OutputPlace.Syslog),
    ];

    public static ImmutableArray<OutputCopy> ToOutputCopies(Processors? processors) =>
        [
            .. (processors ?? Processors.Empty)
                .Where(p => GetUnsupportedReason(p.Key, p.Value) is null)
                .Select(p => ToOutputCopy(p.Key, p.Value)),
        ];

    /// <summary>Returns a note for each processor that is stored but does not run.</summary>
    public static IEnumerable<string> DescribeUnsupported(Processors? processors)
    {
        foreach (var (name, config) in processors ?? Processors.Empty)
            if (GetUnsupportedReason(name, config) is { } why)
                yield return $"processor {name} is kept but does not run: {why}";
    }

    /// <summary>Dkron allows only one processor of each kind.</summary>
    public static Processors? ToProcessors(ImmutableArray<OutputCopy> copies) =>
        copies.IsEmpty
            ? null
            : copies
                .DistinctBy(copy => copy.To)
                .ToImmutableSortedDictionary(
                    copy => SupportedProcessors.First(k => k.To == copy.To).Name,
                    ToConfig,
                    StringComparer.Ordinal
                );

    /// <summary>Returns the processors that a client wrote, with the supported ones updated to the job's current output
    /// copies.</summary>
    public static Processors? MergeWithOutputCopies(Processors? written, ImmutableArray<OutputCopy> copies)
    {
        // Ignore BodyOnly: copies stored by the first release include the whole response.
        if (
            written is null
            || ToOutputCopies(written).SequenceEqual(copies.Select(copy => copy with { BodyOnly = true }))
        )
            return written ?? ToProcessors(copies);
        return written
            .Where(p => GetUnsupportedReason(p.Key, p.Value) is not null)
            .ToImmutableSortedDictionary(StringComparer.Ordinal)
            .SetItems(ToProcessors(copies) ?? Processors.Empty);
    }

    public static bool AreEqual(Processors? a, Processors? b)
    {
        if ((a?.Count ?? 0) != (b?.Count ?? 0))
            return false;
        if (a is null || b is null)
            return true;
        return a.All(p => b.TryGetValue(p.Key, out var other) && DkronJob.MapsEqual(p.Value, other));
    }

    private static string? GetUnsupportedReason(string name, ImmutableSortedDictionary<string, string> config)
    {
        if (!SupportedProcessors.Any(known => known.Name == name))
            return $"Dcron has {string.Join(", ", SupportedProcessors.Select(known => known.Name))}";
        return name == "files" && GetLogDirectory(config) is var folder && !OutputCopy.IsAbsolute(folder)
            ? $"its log_dir '{folder}' is no absolute path"
            : null;
    }

    private static OutputCopy ToOutputCopy(string name, ImmutableSortedDictionary<string, string> config)
    {
        var to = SupportedProcessors.First(known => known.Name == name).To;
        var folder = to == OutputPlace.File ? GetLogDirectory(config) : null;
        return new OutputCopy(to, folder, DkronJob.IsTrue(config.GetValueOrDefault("forward"))) { BodyOnly = true };
    }

    private static ImmutableSortedDictionary<string, string> ToConfig(OutputCopy copy)
    {
        var config = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        config["forward"] = copy.InHistory ? "true" : "false";
        if (copy.Folder is { } folder)
            config["log_dir"] = folder;
        return config.ToImmutable();
    }

    private static string GetLogDirectory(ImmutableSortedDictionary<string, string> config) =>
        config.GetValueOrDefault("log_dir") is { Length: > 0 } folder ? folder : DefaultLogDirectory;
}
