using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Login;
using Xunit.v3;

[assembly: FailOnStall]
[assembly: AssemblyFixture(typeof(Stalls))]

namespace Hhs.Tests;

/// <summary>Fails a test whose device has stalled. The watchdog's reconnect would otherwise hide the bug.</summary>
internal sealed class FailOnStallAttribute : BeforeAfterTestAttribute
{
    public override void After(MethodInfo methodUnderTest, IXunitTest test) => Stalls.AssertNone(test.UniqueID);
}

/// <summary>Collects the stalls of all devices in this process, by the test that has started the device.</summary>
public sealed class Stalls : IDisposable
{
    private static readonly ConcurrentDictionary<string, string> ByTest = new();
    private static readonly AsyncLocal<bool> IsExpected = new();

    public Stalls()
    {
        // A busy machine must not look like a stall, and a stall must be named before the test counts as hanging.
        SyncWatchdog.DefaultTimeout = Hang.Wait * 0.6;
        SyncWatchdog.Stalled += Add;
    }

    /// <summary>Allows stalls of the devices that the calling test starts afterwards, because the test injects a fault.</summary>
    public static void Expect() => IsExpected.Value = true;

    public static void AssertNone(string testId)
    {
        if (ByTest.TryRemove(testId, out string? message)) Assert.Fail($"a device has stalled without an injected fault: {message}");
    }

    // A fixture's device belongs to no running test.
    public void Dispose() => Assert.Empty(ByTest.Values);

    private static void Add(string message)
    {
        if (!IsExpected.Value) ByTest.TryAdd(TestContext.Current.Test?.UniqueID ?? "", message);
    }
}
