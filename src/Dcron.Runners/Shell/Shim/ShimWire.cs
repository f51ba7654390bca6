using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell.Cron;
using Dcron.Runners.Shell.Pam;

namespace Dcron.Runners.Shell.Shim;

/// <summary>Converts commands and results to and from the protocol between a node and a shim.</summary>
internal static class ShimWire
{
    public static long ToWholeMilliseconds(this TimeSpan duration) => (long)duration.TotalMilliseconds;

    /// <param name="hasScope">Whether the shim has its own systemd scope, and so creates cgroups there instead of under
    /// the node's.</param>
    public static Proto.Start ToProto(this Command command, bool hasScope)
    {
        var start = new Proto.Start
        {
            Launch = ToProto(command.Launch),
            KillGrace = command.KillGrace.ToWholeMilliseconds(),
        };
        if (command.Limits is var limits && limits != AttemptLimits.None)
        {
            start.Limits = new()
            {
                Memory = limits.MaxMemoryBytes,
                CpuPercent = limits.CpuPercent,
                CpuTime = limits.MaxCpuTime.ToWholeMilliseconds(),
            };
            start.Limits.Processes = limits.MaxProcesses;
            if (limits.Cgroups is { } cgroups)
                start.Limits.Cgroup = hasScope && cgroups.IsInitialCgroupOfProcess ? "" : cgroups.Folder;
        }

        if (command.OutputFiles.Count > 0)
            start.OutputFiles.AddRange(command.OutputFiles.Select(ToProto));
        if (command.Mail is { } mail)
            start.Mail = ToProto(mail);
        if (command.Masking is not { } masking)
            return start;
        start.Secrets.AddRange(masking.EncodedSecrets.Select(ByteString.CopyFrom));
        start.MaskingNotice = masking.UnmaskedSecretsNotice;
        return start;
    }

    /// <param name="cgroupsIn">Resolves <see cref="Proto.Limits.Cgroup"/> to its cgroups.</param>
    public static Command ToCommand(this Proto.Start start, Func<string, Cgroups> cgroupsIn)
    {
        var limits = start.Limits is not { } given
            ? AttemptLimits.None
            : new(given.Memory, given.CpuPercent, TimeSpan.FromMilliseconds(given.CpuTime), given.Processes)
            {
                Cgroups = given.HasCgroup ? cgroupsIn(given.Cgroup) : null,
            };
        return new Command(ToLaunch(start.Launch), limits, TimeSpan.FromMilliseconds(start.KillGrace))
        {
            Masking = start.HasMaskingNotice
                ? new Masking([.. start.Secrets.Select(form => form.ToByteArray())], start.MaskingNotice)
                : null,
            OutputFiles = start.OutputFiles.Count == 0 ? [] : start.OutputFiles.Select(ToOutputFile).ToArray(),
            Mail = start.Mail is { } mail ? ToMail(mail) : null,
        };
    }

    public static Proto.Ended ToProto(this RunEnd end, ulong key, DateTimeOffset at, ResourceUsage? usage)
    {
        var ended = new Proto.Ended
        {
            Key = key,
            Outcome = (int)end.Outcome,
            Reason = end.Reason,
            At = at.ToUnixTimeMilliseconds(),
        };
        if (end.ExitCode is { } code)
            ended.ExitCode = code;
        if (usage is not null)
            ended.Cpu = usage.Cpu.ToWholeMilliseconds();
        if (usage?.PeakMemory is { } peak)
            ended.PeakMemory = peak;
        if (end.OutputFileResults is { } files)
            ended.Files.AddRange(files.Select(ToProto));
        return ended;
    }

    public static RunEnd ToRunEnd(this Proto.Ended ended) =>
        new((Outcome)ended.Outcome, ended.HasExitCode ? ended.ExitCode : null, ended.Reason)
        {
            EndedAt = DateTimeOffset.FromUnixTimeMilliseconds(ended.At),
            OutputFileResults = ended.Files.Count == 0 ? null : ended.Files.Select(ToOutputFileResult).ToArray(),
        };

    public static ResourceUsage? ToUsage(this Proto.Ended ended)
    {
        if (!ended.HasCpu)
            return null;
        return new ResourceUsage(TimeSpan.FromMilliseconds(ended.Cpu), ended.HasPeakMemory ? ended.PeakMemory : null);
    }

    private static Proto.FileCopy ToProto(OutputFile file)
    {
        var proto = new Proto.FileCopy
        {
            Job = file.Job.Value,
            Folder = file.Folder,
            FullPath = file.FullPath,
            RealFolder = file.ResolvedFolder,
        };
        proto.Limit = file.MaxBytes;
        proto.IsPrivate = file.IsPrivate;
        proto.AppearsComplete = file.IsHiddenUntilComplete;
        if (file.Owner is var (user, group))
        {
            proto.OwnerUser = user;
            proto.OwnerGroup = group;
        }
        return proto;
    }

    private static OutputFile ToOutputFile(Proto.FileCopy proto) =>
        new(JobId.Parse(proto.Job), proto.Folder, proto.FullPath, proto.RealFolder)
        {
            MaxBytes = proto.Limit,
            IsPrivate = proto.IsPrivate,
            IsHiddenUntilComplete = proto.AppearsComplete,
            Owner = proto.HasOwnerUser ? (proto.OwnerUser, proto.OwnerGroup) : null,
        };

    private static Proto.FileResult ToProto(OutputFileResult result)
    {
        var proto = new Proto.FileResult { Folder = result.Folder, FullPath = result.FullPath };
        if (result.Failure is { } failure)
            proto.Failure = failure;
        return proto;
    }

    private static OutputFileResult ToOutputFileResult(Proto.FileResult proto) =>
        new(proto.Folder, proto.FullPath, proto.HasFailure ? proto.Failure : null);

    private static Proto.Launch ToProto(Launch launch)
    {
        var proto = new Proto.Launch
        {
            Program = launch.Program,
            WorkingDirectory = launch.WorkingDirectory,
            MarkStderr = launch.MarkStderr,
        };
        foreach (var argument in launch.Arguments)
            proto.Arguments.Add(argument);
        proto.Environment = UnsafeByteOperations.UnsafeWrap(NulTerminatedStrings.Encode(launch.Environment));
        if (launch.Stdin is { } stdin)
            proto.Stdin = stdin;
        if (launch.RunAsUser is { } account)
            proto.RunAsUser = account;
        if (launch.StreamOwner is var (user, group))
        {
            proto.StreamsUser = user;
            proto.StreamsGroup = group;
        }
        if (launch.MemoryLimit is { } limit)
            proto.MemoryLimit = limit;
        if (launch.OutputEncoding is not UTF8Encoding)
            proto.OutputEncoding = launch.OutputEncoding.WebName;
        if (launch.PamRequest is { } pam)
            proto.Pam = ToProto(pam);
        if (!launch.SuccessExitCodes.IsEmpty)
            proto.SuccessExitCodes.AddRange(launch.SuccessExitCodes);
        return proto;
    }

    private static Launch ToLaunch(Proto.Launch proto) =>
        new(
            proto.Program,
            [.. proto.Arguments],
            null,
            proto.WorkingDirectory,
            ImmutableDictionary<string, string>.Empty,
            proto.HasStdin ? proto.Stdin : null
        )
        {
            EncodedEnvironment = proto.Environment.Memory,
            RunAsUser = proto.HasRunAsUser ? proto.RunAsUser : null,
            StreamOwner = proto.HasStreamsUser ? (proto.StreamsUser, proto.StreamsGroup) : null,
            MemoryLimit = proto.HasMemoryLimit ? proto.MemoryLimit : null,
            OutputEncoding = proto.HasOutputEncoding ? TextEncodings.Find(proto.OutputEncoding)! : Encoding.UTF8,
            MarkStderr = proto.MarkStderr,
            SuccessExitCodes = [.. proto.SuccessExitCodes],
            PamRequest = proto.Pam is { } pam ? ToPamRequest(pam) : null,
        };

    private static Proto.PamRequest ToProto(PamRequest pam) =>
        new()
        {
            Wrapper = { pam.WrapperCommandLine },
            User = pam.Account.Name,
            Uid = pam.Account.Uid,
            Gid = pam.Account.Gid,
            Use = (int)pam.PamMode,
            Inherited = UnsafeByteOperations.UnsafeWrap(pam.InheritedEnvironment),
            FallbackDirectory = pam.FallbackDirectory,
        };

    private static PamRequest ToPamRequest(Proto.PamRequest proto) =>
        new([.. proto.Wrapper], new Account(proto.User, proto.Uid, proto.Gid, Home: ""), (PamUse)proto.Use)
        {
            InheritedEnvironment = proto.Inherited.Memory,
            FallbackDirectory = proto.FallbackDirectory,
        };

    private static Proto.Mail ToProto(CronMail mail) =>
        new()
        {
            Sendmail = mail.SendmailLaunch is { } sendmail ? ToProto(sendmail) : null,
            Headers = mail.Headers,
            Problem = mail.UndeliverableReason,
            OnlyFailures = mail.MailsOnlyFailures,
            Limit = mail.MaxOutputBytes,
        };

    private static CronMail ToMail(Proto.Mail proto) =>
        new(proto.OnlyFailures, proto.Limit)
        {
            SendmailLaunch = proto.Sendmail is { } sendmail ? ToLaunch(sendmail) : null,
            Headers = proto.Headers,
            UndeliverableReason = proto.Problem,
        };
}
