using System.Reflection;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>
/// Wraps the callback that an app passes to <c>MapHhs</c> to decide a user's access to a collection.
/// The callback's parameters are bound by their types, and services come from a new dependency injection scope for each call.
/// </summary>
internal sealed class AccessCallback
{
    private readonly Delegate _callback;
    private readonly IServiceProvider _services;
    private readonly HhsLoginOptions _options;

    public AccessCallback(Delegate callback, IServiceProvider services, HhsLoginOptions options)
    {
        (_callback, _services, _options) = (callback, services, options);
        var result = callback.Method.ReturnType;
        if (result != typeof(Access) && result != typeof(Task<Access>) && result != typeof(ValueTask<Access>))
            throw new ArgumentException($"the callback returns {result.Name}: it has to return Access or Task<Access>", nameof(callback));
    }

    /// <summary>Calls the callback for a user and a collection. Throws the callback's exception, or a <see cref="TimeoutException"/>.</summary>
    public async Task<Access> GetAccessAsync(ClaimsPrincipal user, string name)
    {
        using var deadline = new CancellationTokenSource(_options.CallbackTimeout);
        var (cancel, timeout) = (deadline.Token, _options.CallbackTimeout);
        var access = await Task.Run(() => CallAsync(user, name, cancel), cancel).WaitAsync(timeout, CancellationToken.None).ConfigureAwait(false);
        return Enum.IsDefined(access) ? access : throw new InvalidOperationException($"the callback returned {access}, which is not a valid Access value");
    }

    private async Task<Access> CallAsync(ClaimsPrincipal user, string name, CancellationToken cancel)
    {
        await using var scope = _services.CreateAsyncScope();
        // Call the delegate through its Invoke method, because DynamicInvoke would wrap the app's exception in a TargetInvocationException.
        var invoke = _callback.GetType().GetMethod(nameof(Action.Invoke))!;
        object? result = invoke.Invoke(_callback, BindingFlags.DoNotWrapExceptions, null, [.. _callback.Method.GetParameters().Select(Bind)], null);
        if (result is ValueTask<Access> pending) return await pending.ConfigureAwait(false);
        return result as Access? ?? await ((Task<Access>)result!).ConfigureAwait(false);

        object Bind(ParameterInfo parameter)
        {
            if (Array.Find<object>([user, name, cancel], given => parameter.ParameterType.IsInstanceOfType(given)) is { } given) return given;
            return scope.ServiceProvider.GetRequiredKeyedService(parameter.ParameterType, parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key);
        }
    }
}
