using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Attempts;

public static class JobFileReader
{
    /// <summary>May block: call it through <see cref="BlockingCalls"/>.</summary>
    /// <exception cref="CannotSendException"/>
    /// <exception cref="NotAllowedException"/>
    public static string Read(this JobFile file, Run run)
    {
        try
        {
            var bytes = SmallFile.Read(file.Path, JobFile.MaxBytes, real =>
                run.Rules.Policy.CheckFile(run.Attempt, file with { Path = real })
            );
            if (bytes.Length == 0)
                throw new CannotSendException(
                    $"{file.Description} cannot be read: '{file.Path}' on node {run.NodeName} is empty or not a regular file"
                );
            using var reader = new StreamReader(new MemoryStream(bytes), detectEncodingFromByteOrderMarks: true);
            return reader.ReadToEnd();
        }
        catch (Exception fault) when (fault is FileNotFoundException or DirectoryNotFoundException)
        {
            var message = $"{file.Description} cannot be read: '{file.Path}' does not exist on node {run.NodeName}";
            throw new CannotSendException(message, fault);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            var message = $"{file.Description} cannot be read on node {run.NodeName}: {fault.Message}";
            throw new CannotSendException(message, fault);
        }
    }
}
