using System.Reflection;
using System.Runtime.CompilerServices;
using Dcron.Runners.Platform;
using static Dcron.Runners.Shell.Pam.NativeFunction;

namespace Dcron.Runners.Shell.Pam;

/// <summary>Opens a PAM session, forks the command, waits for it and closes the session.</summary>
/// <remarks>pam_limits may leave this process far above its own memory and file limits, and without CAP_SYS_RESOURCE it
/// cannot raise them again. The runtime and posix_spawn fail in that state, but fork does not. So the methods marked
/// <see cref="PrecompiledMethodOptions"/> must not need the runtime: they call only each other and a
/// <see cref="NativeFunction"/>, and never allocate or throw. That also makes them safe in the forked child.</remarks>
internal sealed unsafe class PamSession
{
    // These options make a method bypass its ReadyToRun code, which would bind its calls lazily.
    private const MethodImplOptions PrecompiledMethodOptions =
        MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining;

    private const int PamSilent = 0x8000,
        EstablishCredentials = 2,
        DeleteCredentials = 4,
        TerminalItem = 3;
    private const int SigDfl = 0,
        SigIgn = 1,
        SigChld = 17,
        LastSignal = 64,
        EIntr = 4;

    private readonly NativeFunction fork = FromLibC("fork"),
        wait4 = FromLibC("wait4"),
        exit = FromLibC("_exit"),
        execv = FromLibC("execv"),
        setsid = FromLibC("setsid"),
        signal = FromLibC("signal"),
        initgroups = FromLibC("initgroups"),
        setgid = FromLibC("setgid"),
        setuid = FromLibC("setuid"),
        chdir = FromLibC("chdir"),
        clearenv = FromLibC("clearenv"),
        putenv = FromLibC("putenv"),
        writev = FromLibC("writev"),
        close = FromLibC("close"),
        dup2 = FromLibC("dup2"),
        strerror = FromLibC("strerror"),
        strlen = FromLibC("strlen");

    private readonly NativeFunction pamStart,
        pamSetItem,
        pamAcctMgmt,
        pamSetCred,
        pamOpenSession,
        pamGetEnvList,
        pamCloseSession,
        pamEnd,
        pamStrError;
    private readonly int* errno = (int*)FromLibC("__errno_location").CallForPointer();

    // The PAM_TTY value, which rules in access.conf and time.conf match.
    private readonly nint ttyName = Marshal.StringToCoTaskMemUTF8("cron");

    // The PAM conversation structure. It has no callback, because nobody can answer prompts.
    private readonly nint conversation = (nint)NativeMemory.AllocZeroed(2, (nuint)sizeof(nint));

    private readonly nint* arguments,
        inheritedVariables,
        variables;
    private readonly nint user,
        uid,
        gid,
        workingDirectory,
        fallbackDirectory,
        pamServiceName,
        nullDevice;
    private readonly PamUse pamMode;
    private nint pamHandle;

    /// <summary>Takes the blocks of <see cref="PamRequest.Encode"/>.</summary>
    public PamSession(nint* settings, nint* arguments, nint* inherited, nint* variables)
    {
        const int duplicateCloseOnExec = 1030;
        this.arguments = arguments;
        inheritedVariables = inherited;
        this.variables = variables;
        pamMode = (PamUse)ParseNumber(settings[0]);
        user = settings[1];
        uid = ParseNumber(settings[2]);
        gid = ParseNumber(settings[3]);
        workingDirectory = settings[4];
        fallbackDirectory = settings[5];
        nullDevice = FromLibC("fcntl").Call(PamProgram.LastReservedDescriptor, duplicateCloseOnExec);

        nint pam = 0;
        var name = pamMode == PamUse.Off ? null : PamProgram.FindService();
        if (name is not null && NativeLibrary.TryLoad("libpam.so.0", out pam))
            pamServiceName = Marshal.StringToCoTaskMemUTF8(name);
        pamStart = FromLibrary(pam, "pam_start");
        pamSetItem = FromLibrary(pam, "pam_set_item");
        pamAcctMgmt = FromLibrary(pam, "pam_acct_mgmt");
        pamSetCred = FromLibrary(pam, "pam_setcred");
        pamOpenSession = FromLibrary(pam, "pam_open_session");
        pamGetEnvList = FromLibrary(pam, "pam_getenvlist");
        pamCloseSession = FromLibrary(pam, "pam_close_session");
        pamEnd = FromLibrary(pam, "pam_end");
        pamStrError = FromLibrary(pam, "pam_strerror");
    }

    /// <summary>Runs the command in the session, then exits the process.</summary>
    public void Run()
    {
        const BindingFlags privateMethods = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        foreach (var method in typeof(PamSession).GetMethods(privateMethods))
            RuntimeHelpers.PrepareMethod(method.MethodHandle);
        RunPrecompiled();
    }

    private static nint ParseNumber(nint text) =>
        (nint)uint.Parse(Marshal.PtrToStringUTF8(text)!, CultureInfo.InvariantCulture);

    [MethodImpl(PrecompiledMethodOptions)]
    private void RunPrecompiled()
    {
        for (var reserved = PamProgram.ChannelDescriptor + 1; reserved <= PamProgram.LastReservedDescriptor; reserved++)
            close.Call(reserved);
        if (pamServiceName == 0 && pamMode == PamUse.Required)
            ReportErrnoAndExit(PamReport.NotInstalled);
        // Set groups before PAM, whose modules add more. Root in a restricted container may fail here.
        if (initgroups.Call(user, gid) != 0 && uid != 0)
            ReportErrnoAndExit(PamReport.UserSwitchFailed);
        if (pamServiceName != 0)
            OpenSession();

        // Ignore signals, so that a signal sent to all of the service's processes cannot end this process before it
        // closes the session.
        for (var number = 1; number <= LibC.SigTerm; number++)
            signal.Call(number, SigIgn);
        signal.Call(SigChld, SigDfl);
        var child = fork.Call();
        if (child == 0)
            ExecCommand();
        if (child > 0)
            WaitForChildAndReport(child);
        else
            SendTextReport(PamReport.ProgramStartFailed, strerror.CallForPointer(*errno));

        if (pamServiceName != 0)
        {
            pamCloseSession.Call(pamHandle, PamSilent);
            pamEnd.Call(pamHandle, pamSetCred.Call(pamHandle, DeleteCredentials | PamSilent));
        }

        exit.Call(0);
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void OpenSession()
    {
        SendTextReport(PamReport.ServiceSelected, pamServiceName);
        nint started = 0;
        ExitOnPamError(pamStart.Call(pamServiceName, user, conversation, (nint)(&started)), PamReport.SessionFailed);
        pamHandle = started;
        ExitOnPamError(pamSetItem.Call(pamHandle, TerminalItem, ttyName), PamReport.SessionFailed);
        ExitOnPamError(pamAcctMgmt.Call(pamHandle, PamSilent), PamReport.AccountDenied);
        ExitOnPamError(pamSetCred.Call(pamHandle, EstablishCredentials | PamSilent), PamReport.SessionFailed);
        var result = pamOpenSession.Call(pamHandle, PamSilent);
        if (result != 0)
            pamSetCred.Call(pamHandle, DeleteCredentials | PamSilent);
        ExitOnPamError(result, PamReport.SessionFailed);
    }

    // The user's directory and variables are applied only after the change of user.
    [MethodImpl(PrecompiledMethodOptions)]
    private void ExecCommand()
    {
        for (var number = 1; number <= LastSignal; number++)
            signal.Call(number, SigDfl);
        // Exit if the shim has died, because the command would run unsupervised.
        if (!SendReport(PamReport.CommandStarted, setsid.Call(), 0, 0))
            exit.Call(1);
        if (setgid.Call(gid) != 0 || setuid.Call(uid) != 0)
            ReportErrnoAndExit(PamReport.UserSwitchFailed);
        if (chdir.Call(workingDirectory) != 0)
        {
            if (*(byte*)fallbackDirectory == 0)
                ReportErrnoAndExit(PamReport.ChangeDirectoryFailed);
            // If this fails too, the command runs in the root directory.
            chdir.Call(fallbackDirectory);
        }

        clearenv.Call();
        SetEnvironmentVariables(inheritedVariables);
        if (pamServiceName != 0)
            SetEnvironmentVariables((nint*)pamGetEnvList.CallForPointer(pamHandle));
        SetEnvironmentVariables(variables);
        execv.Call(arguments[0], (nint)arguments);
        ReportErrnoAndExit(PamReport.ProgramStartFailed);
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void SetEnvironmentVariables(nint* list)
    {
        if (list is null)
            ReportErrnoAndExit(PamReport.ProgramStartFailed);
        for (; *list != 0; list++)
        {
            if (putenv.Call(*list) != 0)
                ReportErrnoAndExit(PamReport.ProgramStartFailed);
        }
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void WaitForChildAndReport(int child)
    {
        for (var stream = 0; stream <= 2; stream++)
            dup2.Call(nullDevice, stream);
        var status = 0;
        Rusage used;
        while (wait4.Call(child, (nint)(&status), 0, (nint)(&used)) != child)
        {
            if (*errno != EIntr)
                return;
        }

        SendReport(PamReport.CommandExited, status, (nint)(&used), sizeof(Rusage));
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void ExitOnPamError(int result, PamReport failure)
    {
        if (result == 0)
            return;
        SendTextReport(failure, pamStrError.CallForPointer(pamHandle, result));
        if (pamHandle != 0)
            pamEnd.Call(pamHandle, result);
        exit.Call(1);
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void ReportErrnoAndExit(PamReport failure)
    {
        SendTextReport(failure, strerror.CallForPointer(*errno));
        exit.Call(1);
    }

    [MethodImpl(PrecompiledMethodOptions)]
    private void SendTextReport(PamReport kind, nint text) => SendReport(kind, 0, text, strlen.Call(text));

    // Uses a single write, so that a killed child leaves no partial report.
    [MethodImpl(PrecompiledMethodOptions)]
    private bool SendReport(PamReport kind, int value, nint data, int length)
    {
        var header = stackalloc int[] { (int)kind, value, length };
        var parts = stackalloc nint[] { (nint)header, 3 * sizeof(int), data, length };
        return writev.Call(PamProgram.ChannelDescriptor, (nint)parts, 2) > 0;
    }
}
