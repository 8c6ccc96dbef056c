using System.Reflection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The host of a single server, which claims to be one instance of a cluster.</summary>
public class SharedHost : DispatchProxy
{
    private ILoginHost _inner = null!;

    internal static ILoginHost Around(ILoginHost inner)
    {
        var host = Create<ILoginHost, SharedHost>();
        ((SharedHost)host)._inner = inner;
        return host;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name == $"get_{nameof(ILoginHost.IsShared)}"
        ? true
        : targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
}
