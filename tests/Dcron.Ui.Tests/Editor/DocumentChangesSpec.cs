using System.Text.Json.Nodes;
using Dcron.Core.Documents;

namespace Dcron.Ui.Tests.Editor;

public sealed class DocumentChangesSpec
{
    private const string Before =
        """{"name":"a","schedule":"0 3 * * *","work":{"kind":"shell","command":"x"},"retry":{"attempts":3}}""";

    [Fact]
    public void Names_each_field_that_differs()
    {
        var changes = DocumentChanges.Between(
            Parse(Before),
            Parse("""{"name":"a","schedule":"0 4 * * *","work":{"kind":"shell","command":"x","user":"ada"}}""")
        );

        Assert.Equal(["schedule", "work.user", "retry"], changes.Select(c => c.DottedPath));
        Assert.Equal("0 4 * * *", changes[0].After!.GetValue<string>());
        Assert.Null(changes[1].Before);
        Assert.Null(changes[2].After);
    }

    [Fact]
    public void Applies_changes_on_top_of_a_concurrent_edit()
    {
        var mine = DocumentChanges.Between(
            Parse(Before),
            Parse(
                Before
                    .Replace("\"x\"", "\"y\"", StringComparison.Ordinal)
                    .Replace(",\"retry\":{\"attempts\":3}", "", StringComparison.Ordinal)
            )
        );
        var theirs = Parse(Before.Replace("0 3", "0 5", StringComparison.Ordinal));

        var both = DocumentChanges.Apply(theirs, mine);

        Assert.Equal(
            """{"name":"a","schedule":"0 5 * * *","work":{"kind":"shell","command":"y"}}""",
            both.ToJsonString()
        );
    }

    [Fact]
    public void Equal_documents_have_no_changes() =>
        Assert.Empty(DocumentChanges.Between(Parse(Before), Parse(Before)));

    private static JsonObject Parse(string json) => (JsonObject)JsonNode.Parse(json)!;
}
