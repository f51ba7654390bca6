using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Editor;

public sealed class SuggestingSpec
{
    [Theory]
    [InlineData("", "dc=eu|dc=us|gpu=a100")]
    [InlineData("US", "dc=us")]
    [InlineData("dc=eu", "dc=eu\ngpu=a100")]
    [InlineData("dc=mars\ng", "dc=mars\ngpu=a100")]
    [InlineData("dc=mars\ngpu=none", "")]
    public void Suggests_completing_the_last_key_value_pair_or_adding_a_pair_with_a_new_key(
        string typed,
        string texts
    ) =>
        Assert.Equal(
            texts,
            string.Join(
                '|',
                FieldSuggestions.Suggest(typed, FieldKind.Pairs, ["dc=eu", "dc=us", "gpu=a100"]).Select(one => one.Text)
            )
        );

    [Fact]
    public void Appends_a_suggestion_instead_of_replacing_a_complete_name() =>
        Assert.Equal(
            [("holidays-us", "holidays, holidays-us")],
            FieldSuggestions.Suggest("holidays", FieldKind.Items, ["holidays", "holidays-us"])
        );
}
