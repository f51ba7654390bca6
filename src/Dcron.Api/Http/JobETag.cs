using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Http;

/// <summary>A job's ETag: its revision and creation time. It identifies the definition, which clients edit, and ignores
/// the execution state.</summary>
internal static class JobETag
{
    private const char Separator = '-';

    public static EntityTagHeaderValue FromVersion(JobVersion version)
    {
        var created = version.CreatedAt.ToUnixTimeMilliseconds();
        return new(string.Create(CultureInfo.InvariantCulture, $"\"{version.Revision}{Separator}{created:x}\""));
    }

    public static void SetHeader(HttpContext http, JobView job) =>
        http.Response.Headers.ETag = FromVersion(JobVersion.FromView(job)).ToString();

    public static ApiProblem PreconditionFailed(JobReply.Changed changed) =>
        new(
            ProblemKind.PreconditionFailed,
            changed.Present == JobVersion.Absent
                ? $"Job '{changed.Job}' does not exist or has been deleted. Nothing was changed."
                : $"Job '{changed.Job}' is now at revision {changed.Present.Revision}, with ETag {FromVersion(changed.Present)}. Nothing was changed. Fetch the job again "
                    + "before retrying."
        );

    public static bool TryParse(EntityTagHeaderValue tag, out JobVersion version)
    {
        version = default;
        if (tag.IsWeak || tag.Tag.Length < 2)
            return false;
        var parts = tag.Tag.ToString()[1..^1].Split(Separator);
        if (
            parts.Length != 2
            || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            || !long.TryParse(parts[1], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var created)
            || created < 0
            || created > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        )
            return false;
        version = new JobVersion(revision, DateTimeOffset.FromUnixTimeMilliseconds(created));
        return version.Revision > 0;
    }
}
