using PuppeteerSharp;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>Freezes a tab at its next <c>debugger</c> statement. Unlike a tab that the browser freezes, it does not even answer the browser.</summary>
internal sealed class Breakpoint(ICDPSession session)
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Reached => _reached.Task.WaitAsync(Hang.Wait);

    public static async Task<Breakpoint> SetAsync(IPage page)
    {
        // A second session is not used, because it can be detached again before its first command.
        var session = page.Client;
        var breakpoint = new Breakpoint(session);
        session.MessageReceived += (_, message) =>
        {
            if (message.MessageID == "Debugger.paused") breakpoint._reached.TrySetResult();
        };
        await session.SendAsync("Debugger.enable");
        return breakpoint;
    }

    public Task ResumeAsync() => session.SendAsync("Debugger.disable");
}
