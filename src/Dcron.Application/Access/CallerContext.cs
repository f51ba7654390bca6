using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>One request, or one open page, and who it is of. Every right is asked for here. Until somebody has entered it, it has none.</summary>
public sealed class CallerContext(AccessSettings settings, TokenCopy tokens, TimeProvider clock, IAccessObserver? observer = null) : IDisposable
{
    public const string NoCaller =
        "Authentication is required. Send a token as 'Authorization: Bearer TOKEN'. An administrator can create one with 'dcron token create'.";

    private const string Stale = "This node cannot validate tokens because it has been out of contact with the scheduler for too long. Try another node.";

    private readonly Lock gate = new();
    private SignInWatch? watch;
    private bool disposed;

    /// <summary>Null: not known.</summary>
    public Caller? Caller { get; private set; } = settings.Required ? null : Caller.Anybody;

    /// <summary>The caller's address.</summary>
    public string From { get; private set; } = "";

    /// <summary><c>api</c>, <c>dkron</c>, <c>ops</c> or <c>ui</c>.</summary>
    public string Door { get; private set; } = "";

    /// <summary>Cancelled when what the caller has shown is revoked or expires: whatever outlives a request ends with it.</summary>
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

    /// <param name="asked">What is told of if it is refused; null: the right alone.</param>
    /// <exception cref="RefusalException">The caller does not have it, or what they have shown counts no longer.</exception>
    public Caller Demand(Right right, Change? asked = null)
    {
        if (Caller is not { } caller) throw Deny(NoCaller, ProblemKind.Unauthenticated);
        if (IsStale(caller)) throw new SchedulerUnavailableException(Stale);
        if (tokens.Book.WhyNot(caller, clock.GetUtcNow()) is { } ended) throw Deny(ended, ProblemKind.Unauthenticated);
        return caller.May(right) ? caller : throw Deny(caller.WhyNot(right), ProblemKind.Forbidden);

        RefusalException Deny(string why, ProblemKind kind) => Refuse(asked ?? new Change("request", $"right/{right}"), why, kind);
    }

    /// <summary>The one way by which a caller changes anything.</summary>
    /// <inheritdoc cref="Demand"/>
    public async Task<T> ChangeAsync<T>(Right right, Change asked, Func<Task<T>> act, CancellationToken cancel)
    {
        Demand(right, asked);
        return await (observer is null ? act() : observer.ChangeAsync(this, asked, act, cancel));
    }

    /// <summary>Tells of a refusal, and gives what is to be thrown for it.</summary>
    public RefusalException Refuse(Change asked, string why, ProblemKind? kind = null)
    {
        observer?.Refused(this, asked.Action, asked.Thing, why);
        return new RefusalException(kind ?? ProblemKind.Forbidden, why);
    }

    /// <summary>Who has paused, run or drained: the caller's name, before whatever they call themselves.</summary>
    public string By(string said)
    {
        if (Caller is not { Kind: not CallerKind.Anonymous, Name: var name }) return said;
        var who = TokenCreator is { } creator ? $"{creator}'s token {name}" : name;
        return Excerpt.Within(said.Length == 0 || said == name || said == who ? who : $"{who} ({said})", OperatorNote.LongestBy);
    }

    /// <summary>The note as it is stored, with the caller's name.</summary>
    /// <exception cref="RefusalException">It is invalid.</exception>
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
