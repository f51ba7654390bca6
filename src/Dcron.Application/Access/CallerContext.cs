using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>The caller of one request or open UI page. All permission checks go through it. With authentication
/// enabled, it grants nothing until <see cref="SetCaller"/> is called.</summary>
public sealed class CallerContext(
    AccessSettings settings,
    TokenReplica tokens,
    TimeProvider clock,
    IAccessObserver? observer = null
) : IDisposable
{
    public const string UnauthenticatedMessage =
        "Authentication is required. Send a token as 'Authorization: Bearer TOKEN'. An administrator can create one with 'dcron token create'.";

    private const string StaleTokensMessage =
        "This node cannot validate tokens because it has been out of contact with the scheduler for too long. Try another node.";

    private readonly Lock watcherLock = new();
    private SignInWatch? expiryWatcher;
    private bool disposed;

    /// <summary>Null if the caller is not authenticated.</summary>
    public Caller? Caller { get; private set; } = settings.IsAuthenticationRequired ? null : Caller.Anonymous;

    public string RemoteAddress { get; private set; } = "";

    /// <summary>The interface that the caller uses: <c>api</c>, <c>dkron</c>, <c>ops</c> or <c>ui</c>.</summary>
    public string ClientInterface { get; private set; } = "";

    /// <summary>Cancelled when the caller's credentials expire or are revoked. Use it to end work that outlives a
    /// request.</summary>
    public CancellationToken CredentialsExpiredToken
    {
        get
        {
            if (!settings.IsAuthenticationRequired)
                return CancellationToken.None;
            lock (watcherLock)
                return disposed
                    ? new CancellationToken(canceled: true)
                    : (expiryWatcher ??= new SignInWatch(AreCredentialsInvalid, tokens, clock)).SignInEndedToken;
        }
    }

    /// <inheritdoc cref="TokenState.FindCreatorName"/>
    public string? TokenCreatorName => Caller is { } caller ? tokens.Tokens.FindCreatorName(caller) : null;

    public Restrictions Restrictions => settings.Restrictions;

    public DateTimeOffset Now => clock.GetUtcNow();

    public void SetCaller(Caller? caller, string from, string clientInterface)
    {
        Caller = caller;
        RemoteAddress = from;
        ClientInterface = clientInterface;
    }

    public bool HasPermission(Right right) => Caller?.HasRight(right) == true && !AreCredentialsInvalid();

    /// <param name="change">The change to audit if access is denied. If null, only the permission is recorded.</param>
    /// <exception cref="RefusalException">The caller lacks the permission, or the credentials are no longer
    /// valid.</exception>
    public Caller RequirePermission(Right right, Change? change = null)
    {
        if (Caller is not { } caller)
            throw Deny(UnauthenticatedMessage, ProblemKind.Unauthenticated);
        if (IsTokenCacheStale(caller))
            throw new SchedulerUnavailableException(StaleTokensMessage);
        if (tokens.Tokens.GetInvalidCallerReason(caller, clock.GetUtcNow()) is { } ended)
            throw Deny(ended, ProblemKind.Unauthenticated);
        return caller.HasRight(right) ? caller : throw Deny(caller.DescribeMissingRight(right), ProblemKind.Forbidden);

        RefusalException Deny(string why, ProblemKind kind) =>
            RecordDenial(change ?? new Change("request", $"right/{right}"), why, kind);
    }

    /// <summary>Authorizes, audits and runs a change. Every change by a caller must go through this method.</summary>
    /// <inheritdoc cref="RequirePermission"/>
    public async Task<T> RunAuthorizedChangeAsync<T>(
        Right right,
        Change change,
        Func<Task<T>> act,
        CancellationToken cancel
    )
    {
        RequirePermission(right, change);
        return await (observer is null ? act() : observer.InterceptChangeAsync(this, change, act, cancel));
    }

    /// <summary>Audits a denial and returns the exception to throw.</summary>
    public RefusalException RecordDenial(Change change, string why, ProblemKind? kind = null)
    {
        observer?.OnDenied(this, change.Action, change.Resource, why);
        return new RefusalException(kind ?? ProblemKind.Forbidden, why);
    }

    /// <summary>The author of a pause, run or drain: the authenticated name, then any supplied name.</summary>
    public string FormatAuthor(string supplied)
    {
        if (Caller is not { Kind: not CallerKind.Anonymous, Name: var name })
            return supplied;
        var who = TokenCreatorName is { } creator ? $"{creator}'s token {name}" : name;
        var author = supplied.Length == 0 || supplied == name || supplied == who ? who : $"{who} ({supplied})";
        return Excerpt.Truncate(author, OperatorNote.MaxAuthorLength);
    }

    /// <exception cref="RefusalException">The note is invalid.</exception>
    public OperatorNote WithCallerAsAuthor(OperatorNote note)
    {
        var signed = note with { Author = FormatAuthor(note.Author) };
        RefusalException.ThrowIfAny(signed.Validate(Now));
        return signed;
    }

    internal CallerContext CopyWithoutAuditing() =>
        new(settings, tokens, clock)
        {
            Caller = Caller,
            RemoteAddress = RemoteAddress,
            ClientInterface = ClientInterface,
        };

    public void Dispose()
    {
        lock (watcherLock)
        {
            disposed = true;
            expiryWatcher?.Dispose();
        }
    }

    private bool IsTokenCacheStale(Caller caller) => caller.TokenId is not null && !tokens.IsFresh;

    private bool AreCredentialsInvalid() =>
        Caller is { } caller
        && (IsTokenCacheStale(caller) || tokens.Tokens.GetInvalidCallerReason(caller, clock.GetUtcNow()) is not null);
}
