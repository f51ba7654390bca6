namespace Dcron.Chaos.Workload;

/// <summary>
/// A schedule that is due when the Unix time in seconds modulo <paramref name="Period"/> equals
/// <paramref name="Offset"/>. It is this simple so that the checker does not depend on Dcron's schedule code.
/// </summary>
/// <param name="Period">The period in seconds. It must divide 60, or be a day.</param>
internal sealed record PeriodicSchedule(int Period, int Offset)
{
    private const int Day = 86_400;

    /// <summary>The six-field cron expression, with seconds.</summary>
    public string CronExpression =>
        Period == Day ? $"{Offset % 60} {Offset / 60 % 60} {Offset / 3600} * * *"
        : Period == 60 ? $"{Offset} * * * * *"
        : Period == 1 ? "* * * * * *"
        : $"{Offset}-59/{Period} * * * * *";

    public static PeriodicSchedule DailyAt(DateTimeOffset due) => new(Day, (int)(due.ToUnixTimeSeconds() % Day));

    /// <summary>The due times after <paramref name="after"/> and before <paramref name="before"/>.</summary>
    public IEnumerable<DateTimeOffset> GetDueTimesBetween(DateTimeOffset after, DateTimeOffset before)
    {
        var second = after.ToUnixTimeSeconds() + 1;
        second += ((Offset - second) % Period + Period) % Period;
        for (var due = DateTimeOffset.FromUnixTimeSeconds(second); due < before; due = due.AddSeconds(Period))
            yield return due;
    }
}
