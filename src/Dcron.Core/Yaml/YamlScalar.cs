using System.Numerics;
using ScalarEvent = YamlDotNet.Core.Events.Scalar;

namespace Dcron.Core.Yaml;

/// <summary>Converts a YAML scalar to JSON. A quoted scalar is a string, and a plain one is typed by the YAML 1.2 core
/// schema.</summary>
internal static partial class YamlScalar
{
    private const string StringTag = "tag:yaml.org,2002:str";

    /// <exception cref="YamlException">The scalar cannot be represented in JSON.</exception>
    public static void Write(Utf8JsonWriter json, ScalarEvent scalar, YamlNodeContext place)
    {
        var text = scalar.Value;
        var tag = scalar.Tag.IsEmpty ? "" : scalar.Tag.Value;
        if (tag is StringTag or "!" || (tag.Length == 0 && scalar.Style is not (ScalarStyle.Plain or ScalarStyle.Any)))
            json.WriteStringValue(text);
        else if (tag.Length > 0)
            throw CreateError(scalar, "this tag is not supported; quote a value that starts with !");
        else if (ShouldKeepAsString(text, place))
            json.WriteStringValue(text);
        else
            WritePlainScalar(json, scalar, text);
    }

    // A command receives an input's default as text, so a version such as 1.10 must not become 1.1.
    private static bool ShouldKeepAsString(string text, YamlNodeContext place) =>
        place == YamlNodeContext.TextInputDefault
            ? !IsNull(text)
            : place == YamlNodeContext.NumberInputDefault && DecimalRegex().IsMatch(text);

    private static bool IsNull(string text) => text is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>Whether this parser or a YAML 1.1 parser would misread the text without quotes.</summary>
    public static bool NeedsQuotes(string text)
    {
        if (text is "" or "~" or "<<" or "=")
            return true;
        if (text.ToLowerInvariant() is "null" or "true" or "false" or "yes" or "no" or "on" or "off" or "y" or "n")
            return true;
        if (ReservedSyntaxRegex().IsMatch(text))
            return true;
        var isNumber =
            OctalRegex().IsMatch(text)
            || HexadecimalRegex().IsMatch(text)
            || FloatRegex().IsMatch(text)
            || NonFiniteRegex().IsMatch(text);
        return isNumber || Yaml11LiteralRegex().IsMatch(text);
    }

    private static void WritePlainScalar(Utf8JsonWriter json, ScalarEvent scalar, string text)
    {
        switch (text)
        {
            case var _ when IsNull(text):
                json.WriteNullValue();
                return;
            case "true" or "True" or "TRUE":
                json.WriteBooleanValue(true);
                return;
            case "false" or "False" or "FALSE":
                json.WriteBooleanValue(false);
                return;
        }

        if (IntegerRegex().IsMatch(text))
            WriteInteger(json, BigInteger.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture));
        else if (OctalRegex().IsMatch(text))
            WriteInteger(json, text[2..].Aggregate(BigInteger.Zero, (sum, c) => (sum * 8) + (c - '0')));
        else if (HexadecimalRegex().IsMatch(text))
            WriteInteger(
                json,
                BigInteger.Parse("0" + text[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
            );
        else if (FloatRegex().IsMatch(text))
            WriteFloat(json, scalar, text);
        else if (NonFiniteRegex().IsMatch(text))
            throw CreateError(scalar, $"{text} is not a valid JSON number; quote it if it is a string");
        else
            json.WriteStringValue(text);
    }

    private static void WriteInteger(Utf8JsonWriter json, BigInteger number) =>
        json.WriteRawValue(number.ToString(CultureInfo.InvariantCulture));

    private static void WriteFloat(Utf8JsonWriter json, ScalarEvent scalar, string text)
    {
        var number = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number))
            throw CreateError(scalar, "the number is too large; quote it if it is a string");
        json.WriteNumberValue(number);
    }

    private static YamlException CreateError(ScalarEvent scalar, string message) =>
        new(scalar.Start, scalar.End, message);

    // Characters that YAML reserves in these positions.
    [GeneratedRegex(
        "^[&*!%@`'\"#|>{}\\[\\],]|^[-?:]( |$)|: |:$| #|^ | $",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex ReservedSyntaxRegex();

    // YAML 1.1 literals: numbers with underscores, binary numbers, times and dates.
    [GeneratedRegex(
        @"^[-+]?([0-9][0-9_]*(\.[0-9_]*)?|0b[01_]+|0x[0-9a-fA-F_]+|[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?)$|^[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt ].*)?$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Yaml11LiteralRegex();

    // Exact conversion is slow, so integers over 100 digits are read as floating-point.
    [GeneratedRegex("^[-+]?[0-9]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex IntegerRegex();

    [GeneratedRegex(@"^-?[0-9]+(\.[0-9]+)?$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex DecimalRegex();

    [GeneratedRegex("^0o[0-7]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OctalRegex();

    [GeneratedRegex("^0x[0-9a-fA-F]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex HexadecimalRegex();

    [GeneratedRegex(
        @"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex FloatRegex();

    [GeneratedRegex(@"^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex NonFiniteRegex();
}
