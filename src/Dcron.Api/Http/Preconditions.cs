using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Http;

/// <summary>A request's preconditions on a job, evaluated as in RFC 9110: first <c>If-Match</c>, then
/// <c>If-None-Match</c>.</summary>
/// <param name="IfMatchTags">Null if the header is absent. <see cref="EntityTagHeaderValue.Any"/> only requires that
/// the job exists.</param>
internal sealed record Preconditions(
    IList<EntityTagHeaderValue>? IfMatchTags,
    IList<EntityTagHeaderValue>? IfNoneMatchTags
)
{
    public static readonly Parameter IfMatchParameter = Parameter.Header(
        "If-Match",
        "Apply the change only if the job's current `ETag` is one of these. With `*`, only if the job exists.",
        example: null
    );
    public static readonly Parameter IfNoneMatchParameter = Parameter.Header(
        "If-None-Match",
        "With `*`, apply the change only if the job does not exist. With `ETag`s, only if none of them matches.",
        example: null
    );
    public static readonly Parameter IfNoneMatchParameterForGet = Parameter.Header(
        "If-None-Match",
        "An `ETag` from an earlier response. Returns 304 with no body if the job's definition is unchanged.",
        example: null
    );

    private const int MaxAttempts = 3;

    public static ApiProblem? ReadFromHeaders(HttpRequest request, out Preconditions read)
    {
        read = new Preconditions(null, null);
        if (ParseTags(request.Headers.IfMatch, "If-Match", out var match) is { } badMatch)
            return badMatch;
        if (ParseTags(request.Headers.IfNoneMatch, "If-None-Match", out var noneMatch) is { } badNone)
            return badNone;
        read = new Preconditions(match, noneMatch);
        return null;
    }

    /// <param name="present">The job's current <c>ETag</c>, or null if the job does not exist.</param>
    public bool AreMetBy(EntityTagHeaderValue? present)
    {
        if (present is null)
            return IfMatchTags is null;
        if (IfMatchTags is not null && !Matches(IfMatchTags, strong: true))
            return false;
        return IfNoneMatchTags is null || !Matches(IfNoneMatchTags, strong: false);

        bool Matches(IList<EntityTagHeaderValue> tags, bool strong) =>
            tags.Any(tag => tag.Equals(EntityTagHeaderValue.Any) || tag.Compare(present, strong));
    }

    /// <summary>Sends a job change. The scheduler applies it only if the job still has the version that met the
    /// preconditions.</summary>
    /// <param name="command">Creates the command for the expected job version. Null means any version.</param>
    public async Task<JobReply> SendConditionalCommandAsync(
        IDcronClient client,
        JobId job,
        Func<JobVersion?, JobCommand> command,
        CancellationToken cancel
    )
    {
        if (IfMatchTags is null && IfNoneMatchTags is null)
            return await client.SendAsync(command(null), cancel);
        // For If-Match with one ETag and for If-None-Match: *, the job need not be read first. The scheduler evaluates
        // them itself, even when a request is retried after a lost response.
        if (IfNoneMatchTags is null && IfMatchTags is [var one] && JobETag.TryParse(one, out var version))
            return await client.SendAsync(command(version), cancel);
        if (IfMatchTags is null && IfNoneMatchTags is [var any] && any.Equals(EntityTagHeaderValue.Any))
            return await client.SendAsync(command(JobVersion.Absent), cancel);
        for (var attempt = 1; ; attempt++)
        {
            var view = await client.FindJobAsync(job, cancel);
            var present = view is null ? JobVersion.Absent : JobVersion.FromView(view);
            if (!AreMetBy(present == JobVersion.Absent ? null : JobETag.FromVersion(present)))
                return new JobReply.Changed(job, present);
            var reply = await client.SendAsync(command(present), cancel);
            if (reply is not JobReply.Changed || attempt == MaxAttempts)
                return reply;
        }
    }

    private static ApiProblem? ParseTags(StringValues values, string header, out IList<EntityTagHeaderValue>? tags)
    {
        tags = null;
        if (values.Count == 0 || EntityTagHeaderValue.TryParseStrictList(values, out tags))
            return null;
        var message =
            $"it must be '*' or a comma-separated list of quoted ETags, not '{Excerpt.TruncateForErrorMessage(values.ToString())}'";
        return new(ProblemKind.BadRequest, $"Invalid {header} header: {message}.", [new Problem(header, message)]);
    }
}
