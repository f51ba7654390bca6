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
}
