namespace Dcron.Application.Alerts.Channels;

/// <summary>Shortens a notification until its request body fits the channel's <c>max-size</c>.</summary>
internal static class NotificationSizeLimiter
{
    private const int ReducedMaxNames = 3,
        ReducedMaxFieldLength = 60;

    private static readonly int[] OutputLengthsToTry = [1200, 900, 700, 500, 350, 200, 100, 0];

    /// <summary>The most detailed body that fits, or else the shortest: the receiver may accept it anyway.</summary>
    public static byte[] RenderWithinLimit(Notification notification, int maxSize, Func<Notification, byte[]> render)
    {
        var body = render(notification);
        if (maxSize == 0 || body.Length <= maxSize)
            return body;
        foreach (var shorter in GetShorterVersions(notification))
            if ((body = render(shorter)).Length <= maxSize)
                break;
        return body;
    }

    // Returns ever shorter versions. Job output is dropped first, because the notification links to it. The failed jobs
    // and their causes are shortened last.
    private static IEnumerable<Notification> GetShorterVersions(Notification next)
    {
        foreach (var length in OutputLengthsToTry)
            if (length < next.MaxOutputLength)
                yield return next = next with { MaxOutputLength = length };
        yield return next = next with { MaxNamesPerField = ReducedMaxNames };
        while (next.MaxSections > 1)
            yield return next = next with { MaxSections = next.MaxSections - 1 };
        for (var count = next.Message.Alerts.Length * 3 / 4; count > 0; count = count * 3 / 4)
            yield return next = next with { MaxAlerts = count };
        yield return next with
        {
            MaxFieldLength = ReducedMaxFieldLength,
        };
    }
}
