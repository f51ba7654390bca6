using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>The caller of one request or open UI page. All permission checks go through it. With authentication enabled, it grants nothing until <see cref="Enter"/> is called.</summary>
public sealed class CallerContext(AccessSettings settings, TokenCopy tokens, TimeProvider clock, IAccessObserver? observer = null) : IDisposable
{
    public const string NoCaller =
        "Authentication is required. Send a token as 'Authorization: Bearer TOKEN'. An administrator can create one with 'dcron token create'.";

    private const string Stale = "This node cannot validate tokens because it has been out of contact with the scheduler for too long. Try another node.";

    private readonly Lock gate = new();
    private SignInWatch? watch;
    private bool disposed;

    /// <summary>Null if the caller is not authenticated.</summary>
    public Caller? Caller { get; private set; } = settings.Required ? null : Caller.Anybody;

    public string From { get; private set; } = "";

    /// <summary>The interface that the caller uses: <c>api</c>, <c>dkron</c>, <c>ops</c> or <c>ui</c>.</summary>
    public string Door { get; private set; } = "";

    /// <summary>Cancelled when the caller's credentials expire or are revoked. Use it to end work that outlives a request.</summary>
    public CancellationToken Ended
    {
        get
        {
            if (!settings.Required) return CancellationToken.None;
            lock (gate) return disposed ? new CancellationToken(canceled: true) : (watch ??= new SignInWatch(HasEnded, tokens, clock)).Ended;
        }
    }

    /// <inheritdoc cref="TokenState.CreatorOf"/>
    public string? TokenCreator => Caller is { } caller ? tokens.Book.CreatorOf(caller) : null;

    public Restrictions Restrictions => settings.Restrictions;

    public DateTimeOffset Now => clock.GetUtcNow();

    public void Enter(Caller? caller, string from, string door) => (Caller, From, Door) = (caller, from, door);

    public bool May(Right right) => Caller?.May(right) == true && !HasEnded();

    /// <param name="asked">The change to audit if access is denied. If null, only the permission is recorded.</param>
    /// <exception cref="RefusalException">The caller lacks the permission, or the credentials are no longer valid.</exception>
    public Caller Demand(Right right, Change? asked = null)
    {
        if (Caller is not { } caller) throw Deny(NoCaller, ProblemKind.Unauthenticated);
        if (IsStale(caller)) throw new SchedulerUnavailableException(Stale);
        if (tokens.Book.WhyNot(caller, clock.GetUtcNow()) is { } ended) throw Deny(ended, ProblemKind.Unauthenticated);
        return caller.May(right) ? caller : throw Deny(caller.WhyNot(right), ProblemKind.Forbidden);

        RefusalException Deny(string why, ProblemKind kind) => Refuse(asked ?? new Change("request", $"right/{right}"), why, kind);
    }

    /// <summary>Authorizes, audits and runs a change. Every change by a caller must go through this method.</summary>
    /// <inheritdoc cref="Demand"/>
    public async Task<T> ChangeAsync<T>(Right right, Change asked, Func<Task<T>> act, CancellationToken cancel)
    {
        Demand(right, asked);
        return await (observer is null ? act() : observer.ChangeAsync(this, asked, act, cancel));
    }

    /// <summary>Audits a denial and returns the exception to throw.</summary>
    public RefusalException Refuse(Change asked, string why, ProblemKind? kind = null)
    {
        observer?.Refused(this, asked.Action, asked.Thing, why);
        return new RefusalException(kind ?? ProblemKind.Forbidden, why);
    }

    /// <summary>The author to record for a pause, run or drain: the authenticated name, then any name that the request supplied.</summary>
    public string By(string said)
    {
        if (Caller is not { Kind: not CallerKind.Anonymous, Name: var name }) return said;
        var who = TokenCreator is { } creator ? $"{creator}'s token {name}" : name;
        return Excerpt.Within(said.Length == 0 || said == name || said == who ? who : $"{who} ({said})", OperatorNote.LongestBy);
    }

    /// <summary>Returns the note with the caller's name added.</summary>
    /// <exception cref="RefusalException">The note is invalid.</exception>
    public OperatorNote Sign(OperatorNote note)
    {
        var signed = note with { By = By(note.By) };
        RefusalException.ThrowIfAny(signed.Problems(Now));
        return signed;
    }

    internal CallerContext Unaudited() => new(settings, tokens, clock) { Caller = Caller, From = From, Door = Door };

    public void Dispose()
    {
        lock (gate)
        {
            disposed = true;
            watch?.Dispose();
        }
    }

    private bool IsStale(Caller caller) => caller.TokenId is not null && !tokens.IsGood;

    private bool HasEnded() => Caller is { } caller && (IsStale(caller) || tokens.Book.WhyNot(caller, clock.GetUtcNow()) is not null);
}
