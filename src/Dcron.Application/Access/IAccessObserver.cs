namespace Dcron.Application.Access;

/// <summary>A change that a caller requests, for authorization and the audit log.</summary>
/// <param name="Action">For example, <c>job.put</c>.</param>
/// <param name="Resource">The resource, such as <c>job/backup</c>.</param>
/// <param name="Command">The command or its details. Null if the action and resource describe the change fully.</param>
public sealed record Change(string Action, string Resource, object? Command = null);

/// <summary>Observes every change and every denial, from any interface.</summary>
public interface IAccessObserver
{
    /// <summary>Called after authorization. The observer makes the change by calling <paramref name="act"/>.</summary>
    Task<T> InterceptChangeAsync<T>(CallerContext access, Change change, Func<Task<T>> act, CancellationToken cancel);

    void OnDenied(CallerContext access, string action, string thing, string reason);
}
