using System.Reflection;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Protocols.Sync;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>A laptop has received the card of its user's phone. The rest of the download may revoke that phone.</summary>
public sealed class HomeDownloadTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_card_is_copied_into_other_objects_only_when_the_list_of_devices_is_downloaded()
    {
        var laptop = await _devices.NewAsync();
        await TextAsync(laptop, "notes", "lions");
        var phone = await _devices.NewAsync(laptop, await WriteDownAsync(laptop));
        await laptop.PrivateIndex.StopAsync();   // The test does this work itself.
        var diary = await laptop.OpenAsync(await TextAsync(laptop, "diary", "zebras"), Cancel);
        var home = laptop.PrivateIndex.Home.Id!.Value;
        bool isBehind = true;
        var objects = Interceptor.Of<IObjectHost>(laptop.Runtime.Client, (_, arguments) =>
            isBehind && arguments is [_, ObjectProtocol.GetProgress, _] ? Task.FromResult(new SyncProgress(1, 0, Behind: 1, 0, false)) : null);
        var host = Interceptor.Of<IPersonHost>(laptop.Runtime.Host, (method, arguments) =>
            method == nameof(IPersonHost.FollowAsync) && home == (ContentHash)arguments[0]! ? Task.FromResult(new ObjectHandle(objects, home)) : null);
        var upkeep = new PersonHome(host);

        await upkeep.UpdateAsync();
        Assert.DoesNotContain(phone.KeyId, Assert.Single(await diary.MembersAsync(Cancel)).Devices);

        isBehind = false;
        await upkeep.UpdateAsync(onlyIfChanged: true);
        Assert.Contains(phone.KeyId, Assert.Single(await diary.MembersAsync(Cancel)).Devices);
    }

    /// <summary>Replaces the results of some calls of an interface, and passes the others on.</summary>
    internal class Interceptor : DispatchProxy
    {
        private object _inner = null!;
        private Func<string, object?[], object?> _replace = null!;

        public static T Of<T>(T inner, Func<string, object?[], object?> replace) where T : class
        {
            var proxy = Create<T, Interceptor>();
            var interceptor = (Interceptor)(object)proxy;
            (interceptor._inner, interceptor._replace) = (inner, replace);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            _replace(targetMethod!.Name, args!) ?? targetMethod.Invoke(_inner, args);
    }
}
