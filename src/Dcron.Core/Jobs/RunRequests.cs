using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

public static class RunRequests
{
    /// <summary>Who requested the execution, and with which options. Null for an ordinary scheduled run.</summary>
    public static RunRequest? FromExecution(OpenExecution open)
    {
        var place = open.IsManual ? open.InPlaceOf : null;
        return open.Forced || open.By.Length > 0 || open.Overrides is { IsEmpty: false } || place is not null
            ? new RunRequest(open.Forced, (open.Overrides ?? RunOverrides.None).WithSecretsMasked())
            {
                By = open.By,
                InPlaceOf = place,
            }
            : null;
    }

    /// <summary>The request as kept with one attempt. It names only that attempt's node, because a thousand attempts
    /// must not each repeat a thousand names.</summary>
    public static RunRequest? ForAttempt(OpenExecution open, string node)
    {
        var request = FromExecution(open);
        if (request is not { Overrides.Nodes.Length: > 1 } || node.Length == 0)
            return request;
        return request with { Overrides = request.Overrides with { Nodes = [node] } };
    }
}
