using Dcron.Application.Migration;

namespace Dcron.Api.Dkron;

/// <summary>Restores a Dkron backup, which is a saved response of <c>GET /v1/jobs</c>.</summary>
internal static class DkronRestore
{
    private const int MaxBackupBytes = 256 * 1024 * 1024;

    /// <summary>Returns the <c>file</c> field of a multipart form, or null if it is missing.</summary>
    public static async Task<IFormFile?> ReadFormFileAsync(HttpRequest request)
    {
        if (!request.HasFormContentType)
            return null;
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = MaxBackupBytes;
        try
        {
            var options = new FormOptions { MultipartBodyLengthLimit = MaxBackupBytes };
            var form = await request.ReadFormAsync(options, request.HttpContext.RequestAborted);
            return form.Files["file"];
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            // The form is malformed or truncated.
            return null;
        }
    }

    /// <returns>A JSON array with one result string per job.</returns>
    /// <exception cref="GoJsonException">The file is not a JSON array of jobs.</exception>
    /// <exception cref="DkronRefusal">A job is invalid.</exception>
    public static async Task<string> ImportBackupAsync(IFormFile file, DkronImporter importer, CancellationToken cancel)
    {
        var results = await importer.RestoreAsync(await ReadJobsAsync(file, cancel), cancel);
        var lines = results.ConvertAll(job => $"{(job.Saved ? "success" : "fail")} create {job.Name}");
        return JsonSerializer.Serialize(lines);
    }

    private static async Task<List<DkronJob>> ReadJobsAsync(IFormFile file, CancellationToken cancel)
    {
        await using var content = file.OpenReadStream();
        using var json = await GoJson.ReadAsync(content, MaxBackupBytes, cancel);
        if (json.RootElement.ValueKind != JsonValueKind.Array)
            throw GoJson.CreateTypeMismatchError(json.RootElement, "", "[]*dkron.Job");
        return [.. json.RootElement.EnumerateArray().Select(DkronJobReader.Read)];
    }
}
