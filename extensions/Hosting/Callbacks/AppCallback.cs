using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>A delegate of the app whose parameters are bound by their types, as in a minimal API. It returns its result directly or as a task.</summary>
internal sealed class AppCallback<TResult>
{
    private readonly Delegate _callback;
    private readonly MethodInvoker _invoker;
    private readonly Parameter[] _parameters;
    private readonly bool _usesServices;

    /// <summary>Binds the parameters of a delegate.</summary>
    /// <param name="callback">The app's delegate.</param>
    /// <param name="argumentTypes">The types of the arguments of each call. A <see cref="CancellationToken"/> is always available too.</param>
    public AppCallback(Delegate callback, params Type[] argumentTypes)
    {
        // DynamicInvoke would wrap the app's exception in a TargetInvocationException.
        var invoke = callback.GetType().GetMethod(nameof(Action.Invoke))!;
        (_callback, _invoker) = (callback, MethodInvoker.Create(invoke));
        Type[] supplied = [.. argumentTypes, typeof(CancellationToken)];
        // The delegate of an extension method has already bound the method's first parameter.
        var declared = callback.Method.GetParameters().TakeLast(invoke.GetParameters().Length);
        _parameters = [.. declared.Select(info => new Parameter(info, Array.FindIndex(supplied, info.ParameterType.IsAssignableFrom)))];
        _usesServices = _parameters.Any(parameter => parameter.IsService);
    }

    /// <summary>True if the delegate is asynchronous or takes a service. Reading a collection needs at least one of these.</summary>
    public bool MayReadCollections => _usesServices || _callback.Method.ReturnType != typeof(TResult);

    public static bool HasResultType(Delegate callback)
    {
        var result = callback.Method.ReturnType;
        return result == typeof(TResult) || result == typeof(Task<TResult>) || result == typeof(ValueTask<TResult>);
    }

    /// <summary>Returns a parameter that is neither an argument nor a registered service, and has no default value. Returns null if there is none.</summary>
    public ParameterInfo? FindUnboundParameter(IServiceProvider services)
    {
        // Not every container can report its registrations.
        if (services.GetService<IServiceProviderIsKeyedService>() is not { } registered) return null;
        return Array.Find(_parameters, parameter => parameter.IsRequiredService && !registered.IsKeyedService(parameter.Type, parameter.ServiceKey))?.Info;
    }

    /// <summary>Calls the delegate in a new scope of services, on the caller's thread and without a time limit.</summary>
    public async Task<TResult> InvokeAsync(IServiceProvider services, object[] arguments, CancellationToken cancel)
    {
        if (!_usesServices) return await CallAsync(services, [.. arguments, cancel]).ConfigureAwait(false);
        await using var scope = services.CreateAsyncScope();
        return await CallAsync(scope.ServiceProvider, [.. arguments, cancel]).ConfigureAwait(false);
    }

    /// <summary>Calls a delegate for which <see cref="HasResultType"/> is true. The last argument is the cancellation token.</summary>
    public Task<TResult> CallAsync(IServiceProvider scope, object[] arguments) => Call(scope, arguments) switch
    {
        ValueTask<TResult> pending => pending.AsTask(),
        Task<TResult> task => task,
        null when _callback.Method.ReturnType != typeof(TResult) => throw new InvalidOperationException("the callback returned null instead of a task"),
        var result => Task.FromResult((TResult)result!),
    };

    /// <summary>Calls the delegate, and returns its result unchanged. The last argument is the cancellation token.</summary>
    public object? Call(IServiceProvider scope, object[] arguments) =>
        _invoker.Invoke(_callback, Array.ConvertAll<Parameter, object?>(_parameters, parameter => parameter.Bind(scope, arguments)).AsSpan());

    private sealed record Parameter(ParameterInfo Info, int ArgumentIndex)
    {
        public object? ServiceKey { get; } = Info.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

        public Type Type => Info.ParameterType;

        // A parameter can also have the app's own subclass of ClaimsPrincipal as its type, which only the value reveals.
        public object? Bind(IServiceProvider services, object[] arguments) =>
            IsService ? Array.Find(arguments, Type.IsInstanceOfType) ?? Resolve(services) : arguments[ArgumentIndex];

        public bool IsService => ArgumentIndex < 0;

        // Unlike in a minimal API, a nullable type alone is not enough. A check that gets null by mistake might accept every write.
        public bool IsRequiredService { get; } = ArgumentIndex < 0 && !Info.HasDefaultValue;

        private object? Resolve(IServiceProvider services) =>
            IsRequiredService ? services.GetRequiredKeyedService(Type, ServiceKey) : services.GetKeyedService(Type, ServiceKey) ?? Info.DefaultValue;
    }
}
