using CsCheck;
using Dcron.Api.Http;

namespace Dcron.Api.Tests;

public sealed class CursorSpec
{
    [Fact]
    public void Round_trips_the_position()
    {
        Gen.String[Gen.Char.AlphaNumeric, 0, 200]
            .Seeded()
            .Sample(place =>
            {
                Assert.True(Cursor.TryDecode("jobs", Cursor.Encode("jobs", place), out var read));
                Assert.Equal(place, read);
            });
    }

    [Fact]
    public void Needs_no_escaping_in_a_query()
    {
        Gen.String.Seeded().Sample(place => Assert.Matches("^[A-Za-z0-9_-]+$", Cursor.Encode("jobs", place)));
    }

    [Fact]
    public void Rejects_a_cursor_with_any_changed_character()
    {
        var cursor = Cursor.Encode("jobs", "nightly-backup");
        for (var i = 0; i < cursor.Length - 1; i++)
        {
            var mangled = cursor[..i] + (cursor[i] == 'A' ? 'B' : 'A') + cursor[(i + 1)..];
            Assert.False(Cursor.TryDecode("jobs", mangled, out _), mangled);
        }
    }

    [Fact]
    public void Rejects_a_cursor_of_another_list()
    {
        Assert.False(Cursor.TryDecode("executions of a", Cursor.Encode("executions of b", "1"), out _));
    }
}
