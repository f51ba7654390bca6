using Dcron.Ui.Now;

namespace Dcron.Ui.Tests.Now;

public sealed class StableOrderSpec
{
    [Theory]
    [InlineData(false, "a c d", 0)]
    [InlineData(true, "a (b) c", 1)]
    public void Rows_keep_their_order_and_while_held_their_place(bool isHeld, string expected, int deferred)
    {
        var order = new StableOrder<string>(item => item);
        order.Update(["a", "b", "c"], isHeld: false);

        order.Update(["d", "c", "a"], isHeld);

        Assert.Equal(expected, string.Join(' ', order.Rows.Select(row => row.IsGone ? $"({row.Item})" : row.Item)));
        Assert.Equal(deferred, order.Deferred.Count);
    }
}
