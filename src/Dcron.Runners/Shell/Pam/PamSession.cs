using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dcron.Runners.Platform;
using static Dcron.Runners.Shell.Pam.NativeFunction;

namespace Dcron.Runners.Shell.Pam;

/// <summary>Opens a PAM session, forks the command, waits for it and closes the session.</summary>
/// <remarks>
/// pam_limits may leave this process far above its own memory and file limits, and without CAP_SYS_RESOURCE it cannot
/// raise them again. The runtime and posix_spawn fail in that state, but fork does not. So the methods marked
/// <see cref="Precompiled"/> must not need the runtime: they call only each other and a <see cref="NativeFunction"/>,
/// and never allocate or throw. That also makes them safe in the forked child.
/// </remarks>
internal sealed unsafe class PamSession
{
    // Bypasses ReadyToRun code, which binds its calls lazily.
    private const MethodImplOptions Precompiled =
        MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining;

    private const int Silent = 0x8000,
        EstablishCredentials = 2,
        DeleteCredentials = 4,
        TerminalItem = 3;
    private const int DefaultAction = 0,
        Ignore = 1,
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
        pamAccount,
        pamSetCred,
        pamOpen,
        pamGetEnvList,
        pamClose,
        pamEnd,
        pamStrError;
    private readonly int* errno = (int*)FromLibC("__errno_location").CallForPointer();

    // The PAM_TTY value, which rules in access.conf and time.conf match.
    private readonly nint terminal = Marshal.StringToCoTaskMemUTF8("cron");

    // Has no callback, because prompts cannot be answered.
    private readonly nint conversation = (nint)NativeMemory.AllocZeroed(2, (nuint)sizeof(nint));

    private readonly nint* arguments,
        inherited,
        variables;
    private readonly nint user,
        uid,
        gid,
        directory,
        fallbackDirectory,
        service,
        nullDevice;
    private readonly PamUse use;
    private nint handle;

    /// <summary>Takes the blocks of <see cref="PamRequest.Encode"/>.</summary>
    public PamSession(nint* settings, nint* arguments, nint* inherited, nint* variables)
    {
        const int duplicateCloseOnExec = 1030;
        this.arguments = arguments;
        this.inherited = inherited;
        this.variables = variables;
        use = (PamUse)ParseNumber(settings[0]);
        user = settings[1];
        uid = ParseNumber(settings[2]);
        gid = ParseNumber(settings[3]);
        directory = settings[4];
        fallbackDirectory = settings[5];
        nullDevice = FromLibC("fcntl").Call(PamProgram.LastReserved, duplicateCloseOnExec);

        nint pam = 0;
        if (use != PamUse.Off && PamProgram.FindService() is { } name && NativeLibrary.TryLoad("libpam.so.0", out pam))
            service = Marshal.StringToCoTaskMemUTF8(name);
        pamStart = FromLibrary(pam, "pam_start");
        pamSetItem = FromLibrary(pam, "pam_set_item");
        pamAccount = FromLibrary(pam, "pam_acct_mgmt");
        pamSetCred = FromLibrary(pam, "pam_setcred");
        pamOpen = FromLibrary(pam, "pam_open_session");
        pamGetEnvList = FromLibrary(pam, "pam_getenvlist");
        pamClose = FromLibrary(pam, "pam_close_session");
        pamEnd = FromLibrary(pam, "pam_end");
        pamStrError = FromLibrary(pam, "pam_strerror");
    }

    /// <summary>Runs the command in the session, then exits the process.</summary>
    public void Run()
    {
        foreach (
            var method in typeof(PamSession).GetMethods(
                BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
            )
        )
            RuntimeHelpers.PrepareMethod(method.MethodHandle);
        RunPrecompiled();
    }

    private static nint ParseNumber(nint text) =>
        (nint)uint.Parse(Marshal.PtrToStringUTF8(text)!, CultureInfo.InvariantCulture);

    [MethodImpl(Precompiled)]
    private void RunPrecompiled()
    {
        for (var reserved = PamProgram.Channel + 1; reserved <= PamProgram.LastReserved; reserved++)
            close.Call(reserved);
        if (service == 0 && use == PamUse.Required)
            Fail(PamReport.NotInstalled);
        // Set groups before PAM, whose modules add more. Root in a restricted container may fail here.
        if (initgroups.Call(user, gid) != 0 && uid != 0)
            Fail(PamReport.UserFailed);
        if (service != 0)
            Open();

        // A signal to all of the service's processes must not prevent closing the session.
        for (var number = 1; number <= LibC.SigTerm; number++)
            signal.Call(number, Ignore);
        signal.Call(SigChld, DefaultAction);
        var child = fork.Call();
        if (child == 0)
            ExecCommand();
        if (child > 0)
            WaitFor(child);
        else
            ReportText(PamReport.ProgramFailed, strerror.CallForPointer(*errno));

        if (service != 0)
        {
            pamClose.Call(handle, Silent);
            pamEnd.Call(handle, pamSetCred.Call(handle, DeleteCredentials | Silent));
        }

        exit.Call(0);
    }

    [MethodImpl(Precompiled)]
    private void Open()
    {
        ReportText(PamReport.Service, service);
        nint started = 0;
        ExitOnPamError(pamStart.Call(service, user, conversation, (nint)(&started)), PamReport.SessionFailed);
        handle = started;
        ExitOnPamError(pamSetItem.Call(handle, TerminalItem, terminal), PamReport.SessionFailed);
        ExitOnPamError(pamAccount.Call(handle, Silent), PamReport.AccountDenied);
        ExitOnPamError(pamSetCred.Call(handle, EstablishCredentials | Silent), PamReport.SessionFailed);
        var result = pamOpen.Call(handle, Silent);
        if (result != 0)
            pamSetCred.Call(handle, DeleteCredentials | Silent);
        ExitOnPamError(result, PamReport.SessionFailed);
    }

    // The user's directory and variables are applied only after the change of user.
    [MethodImpl(Precompiled)]
    private void ExecCommand()
    {
        for (var number = 1; number <= LastSignal; number++)
            signal.Call(number, DefaultAction);
        // Exit if the shim has died, because the command would run unsupervised.
        if (!Report(PamReport.Started, setsid.Call(), 0, 0))
            exit.Call(1);
        if (setgid.Call(gid) != 0 || setuid.Call(uid) != 0)
            Fail(PamReport.UserFailed);
        if (chdir.Call(directory) != 0)
        {
            if (*(byte*)fallbackDirectory == 0)
                Fail(PamReport.DirectoryFailed);
            // If this fails too, the command runs in the root directory.
            chdir.Call(fallbackDirectory);
        }

        clearenv.Call();
        Export(inherited);
        if (service != 0)
            Export((nint*)pamGetEnvList.CallForPointer(handle));
        Export(variables);
        execv.Call(arguments[0], (nint)arguments);
        Fail(PamReport.ProgramFailed);
    }

    [MethodImpl(Precompiled)]
    private void Export(nint* list)
    {
        if (list is null)
            Fail(PamReport.ProgramFailed);
        for (; *list != 0; list++)
        {
            if (putenv.Call(*list) != 0)
                Fail(PamReport.ProgramFailed);
        }
    }

    [MethodImpl(Precompiled)]
    private void WaitFor(int child)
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

        Report(PamReport.Ended, status, (nint)(&used), sizeof(Rusage));
    }

    [MethodImpl(Precompiled)]
    private void ExitOnPamError(int result, PamReport failure)
    {
        if (result == 0)
            return;
        ReportText(failure, pamStrError.CallForPointer(handle, result));
        if (handle != 0)
            pamEnd.Call(handle, result);
        exit.Call(1);
    }

    [MethodImpl(Precompiled)]
    private void Fail(PamReport failure)
    {
        ReportText(failure, strerror.CallForPointer(*errno));
        exit.Call(1);
    }

    [MethodImpl(Precompiled)]
    private void ReportText(PamReport kind, nint text) => Report(kind, 0, text, strlen.Call(text));

    // Uses a single write, so that a killed child leaves no partial report.
    [MethodImpl(Precompiled)]
    private bool Report(PamReport kind, int value, nint data, int length)
    {
        var header = stackalloc int[] { (int)kind, value, length };
        var parts = stackalloc nint[] { (nint)header, 3 * sizeof(int), data, length };
        return writev.Call(PamProgram.Channel, (nint)parts, 2) > 0;
    }
}
