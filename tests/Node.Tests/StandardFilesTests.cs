using System.Diagnostics;

namespace Hhs.Node.Tests;

/// <summary>What happens where standard input, output or error is closed, or on a disk that is full.</summary>
public sealed class StandardFilesTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("add s --stdin <&-")]
    [InlineData("import - --into s <&-")]
    [InlineData("device add <&-")]
    public async Task A_command_that_needs_standard_input_fails_with_a_message_if_the_input_is_closed(string command)
    {
        Platform.NeedsUnix("a shell that closes standard files");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var hhs = Start(data, command);
        string error = await hhs.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await hhs.WaitForExitAsync(TestContext.Current.CancellationToken);
        bool isRuntimeError = error.StartsWith("Failed to create CoreCLR", StringComparison.Ordinal);
        Assert.SkipWhen(isRuntimeError, "this .NET, like 11.0.0 on Linux, starts no program whose standard input is closed");
        Assert.Contains("standard input is closed", error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.BadInput, hhs.ExitCode);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("add s bread >&-", ExitCode.Ok)]
    [InlineData("add s bread </dev/null >&- 2>&-", ExitCode.Ok)]
    [InlineData("remove s butter 2>&-", ExitCode.Refused)]
    [InlineData("remove s butter 2>/dev/full", ExitCode.Refused)]
    public async Task Closed_or_full_output_streams_change_neither_the_effect_nor_the_exit_code_of_a_command(string command, int code)
    {
        Platform.NeedsLinux("/dev/full");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var hhs = Start(data, command);
        await hhs.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(code, hhs.ExitCode);
        Assert.Equal(code == ExitCode.Ok ? 1 : 0, (await Commands.TypeCommandsTests.Show(data, "s")).GetProperty("elements").GetArrayLength());
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData("serve --listen ws://127.0.0.1:0 >/dev/full 2>/dev/full")]
    [InlineData("serve --listen ws://127.0.0.1:0 </dev/null >&- 2>&-")]
    public async Task A_node_keeps_running_when_its_output_streams_are_full_or_closed(string command)
    {
        Platform.NeedsLinux("/dev/full");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var serving = Start(data, command);
        while ((await data.HhsAsync("peers")).Code != ExitCode.Ok) Assert.False(serving.HasExited);
        await Commands.TypeCommandsTests.Do(data, "add", "s", "bread");
        using (var kill = Process.Start("kill", $"{serving.Id}")) await kill.WaitForExitAsync(TestContext.Current.CancellationToken);
        await serving.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.Ok, serving.ExitCode);
    }

    private static Process Start(DataFolder data, string command) => Process.Start(
        new ProcessStartInfo("sh", ["-c", $"exec \"$0\" --data \"$1\" {command}", Path.Combine(AppContext.BaseDirectory, "hhs"), data.Path]) { RedirectStandardError = true })!;
}
