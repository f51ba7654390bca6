namespace Dcron.Application.Access;

/// <summary>Detects the end of a sign-in: immediately on revocation, and within a second of expiry.</summary>
internal sealed class SignInWatch : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    // Not disposed: it holds no resources, and a check may still run after Dispose.
    private readonly CancellationTokenSource signInEndedSource = new();
    private readonly Func<bool> hasSignInEnded;
    private readonly TokenReplica tokens;
    private readonly ITimer timer;

    public SignInWatch(Func<bool> hasEnded, TokenReplica tokens, TimeProvider clock)
    {
        hasSignInEnded = hasEnded;
        this.tokens = tokens;
        tokens.Changed += CancelIfEnded;
        timer = clock.CreateTimer(_ => CancelIfEnded(this, EventArgs.Empty), null, TimeSpan.Zero, PollInterval);
    }

    public CancellationToken SignInEndedToken => signInEndedSource.Token;

    public void Dispose()
    {
        tokens.Changed -= CancelIfEnded;
        timer.Dispose();
    }

    // Cancel asynchronously: this may be an actor's thread, which must not run the callbacks.
    private void CancelIfEnded(object? sender, EventArgs e)
    {
        if (hasSignInEnded())
            _ = signInEndedSource.CancelAsync();
    }
}
