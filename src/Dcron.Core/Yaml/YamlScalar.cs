using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using ScalarEvent = YamlDotNet.Core.Events.Scalar;

namespace Dcron.Core.Yaml;

/// <summary>Converts a YAML scalar to JSON. A quoted scalar is a string, and a plain one is typed by the YAML 1.2 core schema.</summary>
internal static partial class YamlScalar
{
    private const string TextTag = "tag:yaml.org,2002:str";

    /// <exception cref="YamlException">The scalar cannot be represented in JSON.</exception>
    public static void Write(Utf8JsonWriter json, ScalarEvent scalar, YamlPlace place)
    {
        var text = scalar.Value;
        var tag = scalar.Tag.IsEmpty ? "" : scalar.Tag.Value;
        if (tag is TextTag or "!" || (tag.Length == 0 && scalar.Style is not (ScalarStyle.Plain or ScalarStyle.Any))) json.WriteStringValue(text);
        else if (tag.Length > 0) throw Wrong(scalar, "this tag is not supported; quote a value that starts with !");
        else if (StaysAsWritten(text, place)) json.WriteStringValue(text);
        else WritePlain(json, scalar, text);
    }

    // A command receives an input's default as text, so a version such as 1.10 must not become 1.1.
    private static bool StaysAsWritten(string text, YamlPlace place) =>
        place == YamlPlace.TextDefault ? !IsNull(text) : place == YamlPlace.NumberDefault && DecimalNumber().IsMatch(text);

    private static bool IsNull(string text) => text is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>Whether the unquoted text would be read as something else, by this parser or by a YAML 1.1 parser.</summary>
    public static bool NeedsQuotes(string text)
    {
        if (text is "" or "~" or "<<" or "=") return true;
        if (text.ToLowerInvariant() is "null" or "true" or "false" or "yes" or "no" or "on" or "off" or "y" or "n") return true;
        if (Marked().IsMatch(text)) return true;
        var isNumber = Octal().IsMatch(text) || Hexadecimal().IsMatch(text) || Fraction().IsMatch(text) || NotFinite().IsMatch(text);
        return isNumber || Older().IsMatch(text);
    }

    private static void WritePlain(Utf8JsonWriter json, ScalarEvent scalar, string text)
    {
        switch (text)
        {
            case var _ when IsNull(text): json.WriteNullValue(); return;
            case "true" or "True" or "TRUE": json.WriteBooleanValue(true); return;
            case "false" or "False" or "FALSE": json.WriteBooleanValue(false); return;
        }

        if (Whole().IsMatch(text)) json.WriteRawValue(BigInteger.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture));
        else if (Octal().IsMatch(text)) json.WriteRawValue(text[2..].Aggregate(BigInteger.Zero, (sum, c) => (sum * 8) + (c - '0')).ToString(CultureInfo.InvariantCulture));
        else if (Hexadecimal().IsMatch(text)) json.WriteRawValue(BigInteger.Parse("0" + text[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture));
        else if (Fraction().IsMatch(text)) WriteFraction(json, scalar, text);
        else if (NotFinite().IsMatch(text)) throw Wrong(scalar, $"{text} is not a valid JSON number; quote it if it is a string");
        else json.WriteStringValue(text);
    }

    private static void WriteFraction(Utf8JsonWriter json, ScalarEvent scalar, string text)
    {
        var number = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number)) throw Wrong(scalar, "the number is too large; quote it if it is a string");
        json.WriteNumberValue(number);
    }

    private static YamlException Wrong(ScalarEvent scalar, string message) => new(scalar.Start, scalar.End, message);

    // Characters that YAML reserves in these positions.
    [GeneratedRegex("^[&*!%@`'\"#|>{}\\[\\],]|^[-?:]( |$)|: |:$| #|^ | $", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Marked();

    // YAML 1.1 literals: numbers with underscores, binary numbers, times and dates.
    [GeneratedRegex(
        @"^[-+]?([0-9][0-9_]*(\.[0-9_]*)?|0b[01_]+|0x[0-9a-fA-F_]+|[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?)$|^[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt ].*)?$",
        RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Older();

    // Exact conversion of a very long integer is slow, so a longer one is read as a floating-point number.
    [GeneratedRegex("^[-+]?[0-9]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Whole();

    [GeneratedRegex(@"^-?[0-9]+(\.[0-9]+)?$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex DecimalNumber();

    [GeneratedRegex("^0o[0-7]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Octal();

    [GeneratedRegex("^0x[0-9a-fA-F]{1,100}$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Hexadecimal();

    [GeneratedRegex(@"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Fraction();

    [GeneratedRegex(@"^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex NotFinite();
}
