using Dcron.Ui.Parts;

namespace Dcron.Ui.Pausing;

/// <summary>The reason and the end of a pause, as entered in <see cref="PauseFields"/>.</summary>
public sealed class PauseForm(TimeProvider clock, ZoneClock zone)
{
    public const int UntilResumed = 0;
    public const int UntilEndTime = -1;

    public string Reason { get; set; } = "";

    /// <summary>A duration, <see cref="UntilResumed"/> or <see cref="UntilEndTime"/>.</summary>
    public int Hours { get; set; }

    public DateTime? LocalEndTime { get; set; }

    public DateTimeOffset? Until =>
        (Hours, LocalEndTime) switch
        {
            (> 0, _) => DateTimeOffset.FromUnixTimeSeconds(clock.GetUtcNow().AddHours(Hours).ToUnixTimeSeconds()),
            (UntilEndTime, { Year: > 1970 and < 9000 } local) => TimeFormatter.ConvertLocalToUtc(local, zone),
            _ => null,
        };

    public string? Error
    {
        get
        {
            if (Hours == UntilEndTime && Until is null)
                return "Enter an end time in the future.";
            var problem = new OperatorNote(Reason.Trim(), "", Until).Validate(clock.GetUtcNow()).FirstOrDefault();
            return problem is null ? null : $"{problem}.".Capitalize();
        }
    }
}
