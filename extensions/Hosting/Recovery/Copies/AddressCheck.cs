using Hhs.Actors.Journal;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Refuses the device of one socket if it has synced with a copy of the server. Otherwise its mark gets the present address.</summary>
/// <remarks>
/// Invariant: a device gets no entry, receipt or record before a mark with this address. So if this server is the copy, the original can tell.
/// Source: docs/protocol/recovery.md#copies-of-a-server.
/// </remarks>
internal sealed class AddressCheck(DeviceLink link, ServedAddresses addresses, MarkIssuer marks)
{
    /// <summary>The address in the device's <c>hello</c>.</summary>
    public string NamedAddress { get; set; } = "";

    /// <summary>The present visit. The first use fixes it.</summary>
    public DeviceVisit Visit => field ??= new(DeviceVisit.Clean(NamedAddress), link.Host.Time.GetUtcNow());

    public bool HasRefused { get; private set; }

    private RequestTarget Target => link.Transport.Target;

    /// <summary>Returns false if it has refused the device, and ended the socket.</summary>
    /// <param name="shown">The device's mark, or null if it has none of this server. A mark of an earlier release names no visit.</param>
    public async Task<bool> TryAdmitAsync(StoreMark? shown)
    {
        if (shown?.Visit is { } last && !addresses.IsOwn(last, Visit, Target))
        {
            await RefuseAsync(last).On(link.Loop);
            return false;
        }
        TryStoreAddress();
        if (shown?.Visit?.Address != Visit.Address) await SendAddressAsync(shown).On(link.Loop);
        return true;
    }

    // The mark keeps its line and its time, because it may be the device's proof of a restore.
    private Task SendAddressAsync(StoreMark? shown) => link.SendEvenIfClosedAsync(marks.Encrypt(shown ?? StoreMark.Empty, Visit) with { HasNewAddress = true });

    private void TryStoreAddress()
    {
        try
        {
            addresses.Add(Visit, link.User);
            if (Visit.IsLoopback) addresses.SetLoopbackPort(Target.LocalPort);
        }
        catch (JournalException)
        {
            // A full store must still serve reads. The next connection stores the address.
        }
    }

    private async Task RefuseAsync(DeviceVisit last)
    {
        HasRefused = true;
        link.WithdrawAccess();
        addresses.Warn(link.Device.UserId, last, Visit);
        string why = $"this device has synced with a copy of the server at {last.Address}, so it cannot sync at {Visit.Address}. Its data stays on the device";
        await link.SendEvenIfClosedAsync(new LoginMessage.Trouble("", why) { IsOtherServer = true }).On(link.Loop);
        link.End("the device has synced with a copy of the server");
    }
}
