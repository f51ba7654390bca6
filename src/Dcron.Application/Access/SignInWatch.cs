using Dcron.Actors.Access;

namespace Dcron.Application.Access;

/// <summary>Sees when a sign-in has ended: at once where it is revoked, within a second where its time is over.</summary>
internal sealed class SignInWatch : IDisposable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    // Holds nothing that needs disposing of, and a look may still be under way when the watch is over.
    private readonly CancellationTokenSource ended = new();
    private readonly Func<bool> hasEnded;
    private readonly TokenCopy tokens;
    private readonly ITimer timer;

    public SignInWatch(Func<bool> hasEnded, TokenCopy tokens, TimeProvider clock)
    {
        (this.hasEnded, this.tokens) = (hasEnded, tokens);
        tokens.Changed += Look;
        timer = clock.CreateTimer(_ => Look(this, EventArgs.Empty), null, TimeSpan.Zero, LookEvery);
    }

    public CancellationToken Ended => ended.Token;

    public void Dispose()
    {
        tokens.Changed -= Look;
        timer.Dispose();
    }

    // What waits for the end runs on another thread: this one may be an actor's.
    private void Look(object? sender, EventArgs e)
    {
        if (hasEnded()) _ = ended.CancelAsync();
    }
}
