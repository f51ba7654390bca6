using System.Text.Json;
using Dcron.Core.Primitives;

namespace Dcron.SystemTests.RunReports;

internal static class DueSoon
{
    /// <summary>
    /// Schedules a job to run once, shortly. Retries with a later time if the due time passed before the job was saved.
    /// </summary>
    /// <param name="put">Saves the job with the given schedule, and returns it from the API.</param>
    public static async Task<string> PutAsync(Func<string, Task<JsonElement>> put)
    {
        for (var seconds = 2; ; seconds *= 2)
        {
            var due = Instants.Format(TimeProvider.System.GetUtcNow().AddSeconds(seconds));
            if ((await put("@at " + due)).GetProperty("updatedAt").GetDateTimeOffset() < DateTimeOffset.Parse(due))
                return due;
        }
    }
}
