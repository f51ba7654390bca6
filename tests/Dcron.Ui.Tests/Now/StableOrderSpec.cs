using Dcron.Ui.Now;

namespace Dcron.Ui.Tests.Now;

public sealed class StableOrderSpec
{
    [Fact]
    public void Known_rows_keep_their_order_and_new_or_returning_ones_come_last()
    {
        var order = new StableOrder<char>();
        foreach (var (ranked, shown) in new[] { ("abc", "abc"), ("dcba", "abcd"), ("dc", "cd"), ("adc", "cda") })
        {
            order.Update(ranked);
            Assert.Equal(shown, string.Concat(order.Arrange(ranked, key => key)));
        }
    }
}
