namespace Dcron.Application.Access;

/// <summary>A change that a caller asks for.</summary>
/// <param name="Action">Such as <c>job.put</c>.</param>
/// <param name="Thing">Such as <c>job/backup</c>.</param>
/// <param name="Command">What is sent for it; null: action and thing say all.</param>
public sealed record Change(string Action, string Thing, object? Command = null);

/// <summary>Hears of every change and every refusal, by whichever door it came.</summary>
public interface IAccessObserver
{
    /// <summary>The caller has the right; the change is made by calling <paramref name="act"/>.</summary>
    Task<T> ChangeAsync<T>(CallerContext access, Change change, Func<Task<T>> act, CancellationToken cancel);

    void Refused(CallerContext access, string action, string thing, string reason);
}
