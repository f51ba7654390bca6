namespace Dcron.Application.Alerts;

internal static class PeriodicTimers
{
    /// <summary>Setting the period restarts the timer, so frequent reloads could keep it from firing.</summary>
    public static void SetPeriodIfChanged(this PeriodicTimer timer, TimeSpan period)
    {
        if (timer.Period != period)
            timer.Period = period;
    }
}
