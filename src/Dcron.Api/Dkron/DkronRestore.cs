using System.Text.Json;
using Dcron.Application.Dkron;
using Dcron.Application.Migration;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Api.Dkron;

/// <summary>Restores a backup, which is the answer to <c>GET /v1/jobs</c> as a file.</summary>
internal static class DkronRestore
{
    private const int MaxBytes = 256 * 1024 * 1024;

    /// <summary>The field <c>file</c> of a multipart form; null: there is none.</summary>
    public static async Task<IFormFile?> FileAsync(HttpRequest request)
    {
        if (!request.HasFormContentType) return null;
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size) size.MaxRequestBodySize = MaxBytes;
        try
        {
            var form = await request.ReadFormAsync(new FormOptions { MultipartBodyLengthLimit = MaxBytes }, request.HttpContext.RequestAborted);
            return form.Files["file"];
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            // It is declared as a form and is none, or ends in the middle.
            return null;
        }
    }

    /// <returns>A JSON array of one line a job.</returns>
    /// <exception cref="GoJsonException">The file is no JSON array of jobs.</exception>
    /// <exception cref="DkronRefusal">A job is not acceptable.</exception>
    public static async Task<string> RunAsync(IFormFile file, DkronImporter importer, CancellationToken cancel)
    {
        var results = await importer.RestoreAsync(await ReadAsync(file, cancel), cancel);
        return JsonSerializer.Serialize(results.ConvertAll(job => $"{(job.Saved ? "success" : "fail")} create {job.Name}"));
    }

    private static async Task<List<DkronJob>> ReadAsync(IFormFile file, CancellationToken cancel)
    {
        await using var content = file.OpenReadStream();
        using var json = await GoJson.ReadAsync(content, MaxBytes, cancel);
        if (json.RootElement.ValueKind != JsonValueKind.Array) throw GoJson.Mismatch(json.RootElement, "", "[]*dkron.Job");
        return [.. json.RootElement.EnumerateArray().Select(DkronJobReader.Read)];
    }
}
