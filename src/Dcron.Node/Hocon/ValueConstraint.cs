namespace Dcron.Node.Hocon;

/// <summary>The valid values of a setting: a description, an example and a validator.</summary>
/// <param name="Description">The description that follows "expected" in an error message.</param>
internal sealed record ValueConstraint(string Description, string Example, Func<string, bool> Accepts)
{
    public static readonly ValueConstraint AnyString = new("a string", "\"abc\"", _ => true);
    public static readonly ValueConstraint OnOff = new("on or off", "on", t => t is "on" or "off" or "true" or "false");
    public static readonly ValueConstraint Duration = new("a duration with a unit (ms, s, m, h, d)", "30s", t =>
        Quantity.ParseDuration(t) is not null
    );
    public static readonly ValueConstraint ByteSize = new(
        "a size in bytes with a unit (B, KiB, MiB, GiB), as a whole number",
        "256KiB",
        t => Quantity.ParseByteSize(t) is not null
    );
    public static readonly ValueConstraint WholeNumber = Between(int.MinValue, int.MaxValue) with
    {
        Description = "a whole number",
        Example = "8",
    };
    public static readonly ValueConstraint Port = Between(0, 65535) with
    {
        Description = "a port from 0 to 65535 (0 picks a free port)",
        Example = "8080",
    };

    /// <summary>Error messages quote the path, so this rejects a key or certificate that was pasted in its
    /// place.</summary>
    public static readonly ValueConstraint FilePath = new("the path of a file or directory", "/etc/dcron/file", t =>
        !t.Any(char.IsControl) && !t.Contains("-----BEGIN", StringComparison.Ordinal)
    );

    /// <summary>A list; its elements are checked where they are used.</summary>
    public static readonly ValueConstraint List = new("a list", "[\"a\", \"b\"]", _ => true);

    public static ValueConstraint Between(int least, int most) =>
        new($"a whole number from {least} to {most}", least.ToString(), t =>
            int.TryParse(t, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var n)
            && n >= least
            && n <= most
        );

    public static ValueConstraint Between(TimeSpan least, TimeSpan most) =>
        new($"a duration from {DurationText.Format(least)} to {DurationText.Format(most)}", "1m", t =>
            Quantity.ParseDuration(t) is { } d && d >= least && d <= most
        );

    public static ValueConstraint OneOf(params string[] words) =>
        new("one of " + string.Join(", ", words), words[0], words.Contains);

    public static ValueConstraint InferFromDefault(Setting reference)
    {
        if (reference.List is not null)
            return List;
        return reference.Text switch
        {
            null => AnyString,
            "on" or "off" or "true" or "false" => OnOff,
            { } text when text != "0" && Duration.Accepts(text) => Duration,
            { } text when ByteSize.Accepts(text) => ByteSize,
            { } text when WholeNumber.Accepts(text) => WholeNumber,
            _ => AnyString,
        };
    }
}
