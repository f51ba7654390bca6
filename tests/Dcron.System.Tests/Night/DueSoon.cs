using System.Text.Json;
using Dcron.Core.Primitives;

namespace Dcron.SystemTests.Night;

internal static class DueSoon
{
    /// <summary>Gives a job one due time in a moment; a later one, if a busy machine let that pass before the job was there.</summary>
    /// <param name="put">Puts the job with this schedule, and gives it as the API shows it.</param>
    public static async Task<string> PutAsync(Func<string, Task<JsonElement>> put)
    {
        for (var seconds = 2; ; seconds *= 2)
        {
            var due = Instants.Text(TimeProvider.System.GetUtcNow().AddSeconds(seconds));
            if ((await put("@at " + due)).GetProperty("updatedAt").GetDateTimeOffset() < DateTimeOffset.Parse(due)) return due;
        }
    }
}
