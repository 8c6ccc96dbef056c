using System.Reflection;
using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>The wait for a new scope's rows ignores the app's clock. So this replaces the login's internal host, which starts the timer.</summary>
public sealed class FirstRowsWaitTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_opening_of_a_scope_fails_if_its_first_rows_take_a_minute()
    {
        var host = (SlowHost)DispatchProxy.Create(TypeOf("ILoginHost"), typeof(SlowHost));
        object calls = Activator.CreateInstance(TypeOf("WhileOpenCalls"), host)!;
        object family = Activator.CreateInstance(TypeOf("ServedName"), "carers", "map", true)!;
        family.GetType().GetProperty("MustBeFilled")!.SetValue(family, true);

        var isOpened = (Task<bool>)calls.GetType().GetMethod("Enter")!.Invoke(calls, [family, "carers/1"])!;

        Assert.Equal(TimeSpan.FromMinutes(1), host.Delay);
        Assert.False(isOpened.IsCompleted);
        host.DelayEnded.SetResult();
        Assert.False(await isOpened);
    }

    private static Type TypeOf(string name) => typeof(HhsBuilder).Assembly.GetType($"Hhs.Hosting.{name}", throwOnError: true)!;

    /// <summary>A host whose rows never come, and whose delay ends when the test says so.</summary>
    public class SlowHost : DispatchProxy
    {
        public TimeSpan Delay { get; private set; }

        public TaskCompletionSource DelayEnded { get; } = new();

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (targetMethod?.Name == "CallWhileOpenAsync") return new TaskCompletionSource().Task;
            Assert.Equal("DelayAsync", targetMethod?.Name);
            Delay = (TimeSpan)args![0]!;
            return DelayEnded.Task;
        }
    }
}
