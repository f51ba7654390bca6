namespace Dcron.Node.Hocon;

/// <summary>Turns the assignments of a file into settings. As HOCON specifies, a substitution sees the final value of
/// another key, the earlier value of its own key, and the lower layers.</summary>
internal sealed class HoconResolver(IReadOnlyList<Assignment> assignments, Settings lowerLayers)
{
    public const int MaxSettingsRead = 125_000;

    private const int MaxDepth = 32;

    // Limits the characters copied and assignments searched. Otherwise a few lines that each double a value would
    // exhaust memory.
    private const int MaxSubstitutionCost = 8_000_000;

    // A copy takes memory however short its path and value are.
    private const int MinCostPerSetting = MaxSubstitutionCost / MaxSettingsRead;

    private readonly Dictionary<int, List<Setting>> resolvedByIndex = [];
    private readonly HashSet<int> indexesBeingResolved = [];
    private long substitutionCost;

    /// <exception cref="ConfigException">A substitution has no value, or cannot be combined with its
    /// neighbors.</exception>
    public IReadOnlyList<Setting> Resolve()
    {
        var all = new Settings();
        for (var index = 0; index < assignments.Count; index++)
            all.Set(ResolveAssignment(index));
        return [.. all.All];
    }

    private static bool PathsOverlap(string a, string b) =>
        a == b || HoconPath.IsUnder(a, b) || HoconPath.IsUnder(b, a);

    private List<Setting> ResolveAssignment(int index)
    {
        if (resolvedByIndex.TryGetValue(index, out var known))
            return known;
        if (!indexesBeingResolved.Add(index))
            throw CreateError(index, "its substitutions form a cycle");
        if (indexesBeingResolved.Count > MaxDepth)
            throw CreateError(index, $"substitutions may be nested at most {MaxDepth} deep");
        var settings = assignments[index].ValueParts.IsEmpty
            ? [CreateEmptySetting(index) with { IsEmptySection = true }]
            : Concatenate(index, assignments[index].ValueParts);
        indexesBeingResolved.Remove(index);
        return resolvedByIndex[index] = settings;
    }

    private List<Setting> Concatenate(int index, ImmutableArray<ValuePart> parts)
    {
        var own = CreateEmptySetting(index);
        var pieces = parts
            .SelectMany(part =>
                ResolvePart(index, part).Select(value => (IsSpace: part is ValuePart.Space, Value: value))
            )
            .ToList();
        var values = pieces.Where(piece => !piece.IsSpace).Select(piece => piece.Value).ToList();
        if (values.TrueForAll(value => value.Path != own.Path || value.IsEmptySection))
            return values;
        if (values.Exists(value => value.Path != own.Path || value.IsEmptySection))
            throw CreateError(index, "a section cannot be combined with a value");
        if (values.TrueForAll(value => value.List is null))
        {
            // Trim the text and treat "null" as null, even if it was quoted. Akka does the same when it parses these
            // settings again.
            var text = string.Concat(pieces.Select(piece => piece.Value.Text)).Trim();
            return [own with { Text = text == "null" || values.TrueForAll(value => value.Text is null) ? null : text }];
        }

        if (values.Exists(value => value.Text?.Length > 0))
            throw CreateError(
                index,
                "a list cannot be combined with text. Write both as lists, or put text that has brackets in double quotes"
            );
        return [own with { List = [.. values.SelectMany(value => value.List ?? [])] }];
    }

    private IEnumerable<Setting> ResolvePart(int index, ValuePart part) =>
        part switch
        {
            ValuePart.Text text => [CreateEmptySetting(index) with { Text = text.Value }],
            ValuePart.Space space => [CreateEmptySetting(index) with { Text = space.Value }],
            ValuePart.List list =>
            [
                CreateEmptySetting(index) with
                {
                    List = [.. list.Entries.Select(entry => ResolveListEntry(index, entry))],
                },
            ],
            _ => ResolveSubstitution(index, (ValuePart.Substitution)part),
        };

    private string ResolveListEntry(int index, ImmutableArray<ValuePart> entry) =>
        Concatenate(index, entry) is [{ List: null, IsEmptySection: false } value]
        && value.Path == assignments[index].Path
            ? value.Text ?? "null"
            : throw CreateError(index, "a list entry must be a string. To extend a list, write ${KEY} [ENTRY]");

    /// <summary>Returns the referenced settings, relocated to the assignment's path.</summary>
    private List<Setting> ResolveSubstitution(int index, ValuePart.Substitution substitution)
    {
        var own = CreateEmptySetting(index);
        string[] targets = [HoconPath.Join(substitution.IncludeSection, substitution.Path), substitution.Path];
        foreach (var target in targets.Distinct())
        {
            if (ResolveValuesAtPath(target, index) is { Count: > 0 } found)
                return found.ConvertAll(one =>
                    one with
                    {
                        Path = own.Path + one.Path[target.Length..],
                        Origin = own.Origin,
                    }
                );
        }

        if (substitution.IsOptional)
            return [];
        throw CreateError(index, "a substitution names a setting that has no value. Put literal text in double quotes");
    }

    private List<Setting> ResolveValuesAtPath(string target, int index)
    {
        var end = PathsOverlap(target, assignments[index].Path) ? index : assignments.Count;
        AddSubstitutionCost(index, end);
        var related = Enumerable.Range(0, end).Where(other => PathsOverlap(assignments[other].Path, target));
        var values = new Settings();
        foreach (var setting in lowerLayers.GetSelfOrDescendants(target).Concat(related.SelectMany(ResolveAssignment)))
        {
            var size = (setting.Text?.Length ?? 0) + (setting.List?.Sum(entry => entry.Length + IntPtr.Size) ?? 0);
            var cost = size + setting.Path.Length + assignments[index].Path.Length;
            AddSubstitutionCost(index, Math.Max(cost, MinCostPerSetting));
            values.Set(setting);
        }

        return [.. values.GetSelfOrDescendants(target)];
    }

    private void AddSubstitutionCost(int index, int amount)
    {
        substitutionCost += amount;
        if (substitutionCost > MaxSubstitutionCost)
            throw CreateError(index, "the substitutions of this file are too many or too large. Write the values out");
    }

    private Setting CreateEmptySetting(int index) =>
        new(assignments[index].Path, null, null, assignments[index].Origin);

    private ConfigException CreateError(int index, string message) =>
        new(assignments[index].Origin, $"{assignments[index].Path}: {message}");
}
