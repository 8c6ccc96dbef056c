using System.Security.Claims;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Wraps the callback that an app passes to <c>Keep</c>, which lists the collections of a family that a user's devices hold.</summary>
internal sealed class KeepCallback
{
    private readonly string _family;
    private readonly Type _returnType;
    private readonly AppCallback<object?> _callback;

    /// <summary>Validates the callback's result type.</summary>
    /// <exception cref="ArgumentException">The callback does not return a sequence of strings.</exception>
    public KeepCallback(string family, Delegate keys)
    {
        (_family, _returnType, _callback) = (family, keys.Method.ReturnType, new(keys, typeof(ClaimsPrincipal)));
        var sequence = Returns(typeof(Task<>)) || Returns(typeof(ValueTask<>)) ? _returnType.GenericTypeArguments[0] : _returnType;
        if (!sequence.IsAssignableTo(typeof(IEnumerable<string>)) && !sequence.IsAssignableTo(typeof(IAsyncEnumerable<string>)))
            throw new ArgumentException($"the Keep of '{family}' has to return the keys as a sequence of strings, directly or as a task", nameof(keys));
    }

    /// <summary>Throws if the callback takes a service that the app has not registered.</summary>
    public void RequireServices(IServiceProvider services)
    {
        if (_callback.FindUnboundParameter(services) is not { } parameter) return;
        throw new InvalidOperationException($"the Keep of '{_family}' takes '{parameter.ParameterType.Name} {parameter.Name}', "
            + "which is not a registered service. It can take ClaimsPrincipal, CancellationToken and services");
    }

    /// <summary>Returns the whole names of a user's collections, in the app's order. Throws if the callback fails or returns too many.</summary>
    public Task<List<string>> GetNamesAsync(CallbackScope scope, ClaimsPrincipal user, int limit) => scope.RunAsync(async (services, cancel) =>
    {
        object? result = await AwaitAsync(_callback.Call(services, [user, cancel])).ConfigureAwait(false);
        // A database query runs only when it is enumerated, so that must happen within the scope and its time limit.
        var keys = result as IAsyncEnumerable<string> ?? (result as IEnumerable<string>)?.ToAsyncEnumerable()
            ?? throw new InvalidOperationException("it returned null: return an empty list to keep nothing");
        var names = new List<string>();
        await foreach (string name in keys.Select(NameOf).Distinct(StringComparer.Ordinal).WithCancellation(cancel).ConfigureAwait(false))
        {
            if (names.Count == limit) throw new InvalidOperationException($"it returned more than {limit} keys: return fewer, or raise NamesMax");
            names.Add(name);
        }
        return names;
    });

    private string NameOf(string? key)
    {
        string prefix = $"{_family}/";
        string name = key?.StartsWith(prefix, StringComparison.Ordinal) == true ? key : prefix + key;
        bool isValid = name != prefix && LocalNames.WhyInvalid(name) is null && NameNormalizer.Composed(name) == name;
        return isValid ? name : throw new InvalidOperationException($"it returned '{Reject.Excerpt(key ?? "")}', which cannot be a key");
    }

    // Tasks are not covariant, so the result of a task with any type of list is read by reflection.
    private async Task<object?> AwaitAsync(object? result)
    {
        if (Returns(typeof(ValueTask<>))) result = _returnType.GetMethod(nameof(ValueTask.AsTask))!.Invoke(result, null);
        if (result is not Task task) return result;
        await task.ConfigureAwait(false);
        return task.GetType().GetProperty(nameof(Task<>.Result))!.GetValue(task);
    }

    private bool Returns(Type definition) => _returnType.IsGenericType && _returnType.GetGenericTypeDefinition() == definition;
}
