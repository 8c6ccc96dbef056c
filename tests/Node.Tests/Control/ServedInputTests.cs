namespace Hhs.Node.Tests.Control;

/// <summary>A command that a running node carries out gets its caller's input, whatever it is called and whatever other commands wait for.</summary>
public sealed class ServedInputTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("members", "s", "undo", "--words")]
    [InlineData("id", "--new-words", "--typed")]   // has none of the arguments by which older releases sent input
    public async Task A_command_executed_by_a_running_node_reads_the_standard_input_of_its_caller(params string[] command)
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");

        using var input = new StringReader("jumu kavu riva\n");
        var (code, errors) = await RunAsync(data, command, input);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("3 of 24 words", errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_that_waits_for_input_does_not_block_the_input_of_other_commands()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await using var serving = data.StartHere(Serve);
        await serving.LineWithAsync("listening");
        using var silent = new SilentInput();
        var waiting = RunAsync(data, ["add", "s", "--stdin"], silent);
        await silent.Asked.Task.WaitAsync(TestContext.Current.CancellationToken);

        using var input = new StringReader("bread\n");
        Assert.Equal((ExitCode.Ok, ""), await RunAsync(data, ["add", "s", "--stdin"], input));

        Assert.Contains("bread", (await data.HhsAsync("show", "s")).Output, StringComparison.Ordinal);
        silent.End();
        Assert.Equal((ExitCode.Ok, ""), await waiting);
    }

    private static async Task<(int? Code, string Errors)> RunAsync(DataFolder data, string[] command, TextReader input)
    {
        using var errors = new StringWriter();
        int? code = await ControlClient.TryRunAsync(data.Path, command, TextWriter.Null, errors, TestContext.Current.CancellationToken, input);
        return (code, errors.ToString());
    }

    private sealed class SilentInput : TextReader
    {
        private readonly TaskCompletionSource _ended = new();

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override string? ReadLine()
        {
            Asked.TrySetResult();
            _ended.Task.Wait();
            return null;
        }

        public void End() => _ended.TrySetResult();

        protected override void Dispose(bool disposing)
        {
            End();
            base.Dispose(disposing);
        }
    }

    private static readonly string[] Serve = ["serve", "--listen", "ws://127.0.0.1:0"];
}
