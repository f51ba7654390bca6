using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Akka.Configuration;
using Dcron.Application.Alerts;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads the keys of one section under <c>dcron.alerts</c>. No complaint shows a value that may be a secret.</summary>
internal sealed class AlertKeys(Settings settings, string section, List<Problem> problems)
{
    private readonly SortedSet<string> asked = new(StringComparer.Ordinal);
    private readonly List<string> sections = [];

    public string Path => section;

    /// <summary>An address of Slack or of a heartbeat is all that it takes to write there, and the key of a pager stands in the body.</summary>
    public static bool IsSecret(string path) =>
        HoconPath.IsUnder(path, AlertSettings.Section) && HoconPath.Split(path)[^1] is "url" or "headers" or "body";

    /// <summary>The names of all channels and letters, which scheduler nodes compare: one that has none would take over and tell nobody.</summary>
    public static string Receivers(Settings settings) =>
        string.Join(' ', new AlertSettingsReader(settings, []).Read().Policy.Channels.Select(channel => channel.Name).DefaultIfEmpty("none"));

    public AlertKeys Under(string name) => new(settings, PathOf(name), problems);

    /// <summary>A section whose keys are checked by its own <see cref="Close"/>.</summary>
    public AlertKeys Section(string name)
    {
        asked.Add(name);
        sections.Add(PathOf(name));
        if (settings.Find(PathOf(name)) is { IsEmptySection: false }) Complain(name, "must be a section, not a value");
        return Under(name);
    }

    public IEnumerable<string> Names() => settings.Under(section).Select(s => HoconPath.Split(s.Path)[HoconPath.Split(section).Count]).Distinct();

    public string Text(string key, string otherwise = "")
    {
        if (Find(key) is { List: not null }) Wrong(key, "a single value, not a list");
        return Find(key)?.Text is { Length: > 0 } text ? text : otherwise;
    }

    /// <summary>One text stands for a list of one.</summary>
    public ImmutableArray<string> List(string key) => Find(key)?.List ?? (Find(key)?.Text is { Length: > 0 } text ? [text] : []);

    public string Checked(string key, Expected expected, string otherwise)
    {
        if (Text(key, otherwise) is var text && expected.Accepts(text)) return text;
        Wrong(key, expected.What, expected.Example);
        return otherwise;
    }

    public ImmutableArray<string> Each(string key, Expected expected)
    {
        if (List(key).All(expected.Accepts)) return List(key);
        Wrong(key, expected.What, expected.Example);
        return [];
    }

    public int Number(string key, int least, int most, int otherwise) =>
        int.Parse(Checked(key, Expected.Between(least, most), $"{otherwise}"), CultureInfo.InvariantCulture);

    public TimeSpan Duration(string key, TimeSpan least)
    {
        // What is no duration has been complained about.
        var length = Expected.Duration.Accepts(Text(key)) ? ConfigurationFactory.ParseString($"v = {Text(key)}").GetTimeSpan("v") : least;
        if (length < least || length > TimeSpan.FromDays(7)) Wrong(key, $"a duration from {DurationText.Format(least)} to 7d", "1m");
        return length;
    }

    /// <summary>A duration, or zero for <c>off</c>.</summary>
    public TimeSpan Interval(string key, TimeSpan least, TimeSpan otherwise)
    {
        var text = Text(key);
        if (text is "" or "off") return text == "off" ? TimeSpan.Zero : otherwise;
        // The length rules out an overflow.
        var isDuration = text.Length <= 12 && Ascii.IsValid(text) && Expected.Duration.Accepts(text) && text.TakeWhile(char.IsAsciiDigit).Count() <= 6;
        var length = isDuration ? ConfigurationFactory.ParseString($"v = {HoconPath.QuoteText(text.Trim())}").GetTimeSpan("v") : TimeSpan.Zero;
        if (length >= least && length <= TimeSpan.FromDays(7)) return length;
        Wrong(key, $"a duration from {DurationText.Format(least)} to 7d, or off", "4h");
        return otherwise;
    }

    /// <summary>A number of bytes, with or without a unit; 0: no limit.</summary>
    public int Size(string key, int least, int otherwise)
    {
        var text = Text(key, $"{otherwise}");
        // The length rules out an overflow.
        var isSize = text.Length <= 12 && Ascii.IsValid(text) && (text.All(char.IsAsciiDigit) || Expected.ByteSize.Accepts(text));
        var size = isSize ? ConfigurationFactory.ParseString($"v = {text.Replace(" ", "")}").GetByteSize("v") : null;
        if (size == 0 || size >= least) return (int)Math.Min(size.Value, int.MaxValue);
        Wrong(key, $"a size of at least {least} bytes, or 0 for no limit", "20kB");
        return otherwise;
    }

    public Uri? Url()
    {
        if (Uri.TryCreate(Text("url"), UriKind.Absolute, out var url) && url.Scheme is "http" or "https") return url;
        Wrong("url", "an http or https URL", "\"https://example.org/hook\"");
        return null;
    }

    /// <param name="read">Says by a <see cref="FormatException"/> what is wrong.</param>
    public T? Understood<T>(string key, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException e)
        {
            Complain(key, e.Message);
            return default;
        }
    }

    public void Wrong(string key, string expected, string? example = null)
    {
        var found = Find(key) is { Text: not "" } setting ? $"'{Secrets.Hide(setting).Show()}' ({setting.Origin}) is invalid" : "is not set";
        Complain(key, $"{found}: expected {expected}", example);
    }

    public void Complain(string key, string message, string? example = null) => problems.Add(new Problem(PathOf(key), message, example));

    /// <summary>Refuses every key that was not asked for.</summary>
    public void Close()
    {
        var own = settings.Under(section).Where(setting => !sections.Exists(inner => HoconPath.IsUnder(setting.Path, inner)));
        foreach (var setting in own.ExceptBy(asked.Select(PathOf), setting => setting.Path))
            problems.Add(new Problem(setting.Path, $"unknown setting ({setting.Origin}); valid settings here: {string.Join(", ", asked)}"));
    }

    private string PathOf(string key) => HoconPath.Append(section, key);

    private Setting? Find(string key)
    {
        asked.Add(key);
        return settings.Find(PathOf(key));
    }
}
