using CsCheck;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Configuration;

public sealed class SettingsSpec
{
    // The generated strings are trimmed and never "null", because Akka trims every string and treats "null" as no
    // value, even in quotes.
    private static readonly Gen<string> Text = Gen.OneOf(
            Gen.String[Gen.Char[' ', '~'], 0, 12],
            Gen.OneOf("", "a\nb\t\"c\"\\", "akka.tcp://dcron@h:1", "ü€", "${x}", "[1]", "#")
        )
        .Select(t => t.Trim())
        .Where(t => t != "null");

    private static readonly Gen<Setting> AnySetting =
        from path in Gen.OneOf("a", "b", "c-d", "e.f", "x y").Array[1, 3]
        from text in Text
        from list in Text.Array[0, 3]
        from isList in Gen.Bool
        select new Setting(path.Aggregate("", HoconPath.Append), isList ? null : text, isList ? [.. list] : null, "x");

    [Fact]
    public void Settings_round_trip_through_HOCON() =>
        AnySetting
            .Array[0, 10]
            .Seeded()
            .Sample(written =>
            {
                var settings = new Settings();
                settings.Set(written);

                var read = new Settings();
                read.Set(HoconFile.ParseText(settings.ToHocon(), "x"));

                Assert.Equal(
                    settings.All.Select(s => (s.Path, s.FormatValue())),
                    read.All.Select(s => (s.Path, s.FormatValue()))
                );
            });

    [Fact]
    public void Setting_a_key_replaces_a_section_with_a_value_or_a_value_with_a_section()
    {
        var settings = new Settings();
        settings.Set("a.b", "1", "x");
        settings.Set("a.c", "2", "x");

        settings.Set("a", "3", "x");
        Assert.Equal(["a"], settings.All.Select(s => s.Path));

        settings.Set("a.b", "4", "x");
        Assert.Equal(["a.b"], settings.All.Select(s => s.Path));
    }
}
