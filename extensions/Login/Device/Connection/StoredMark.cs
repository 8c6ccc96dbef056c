using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The newest mark of the server, with which this device proves that a restored server has lost data.</summary>
/// <remarks>A mark is stored at once, so that a crash cannot leave the entries that follow it without their proof. Use the class on the event loop.</remarks>
internal sealed class StoredMark(OpenObjects objects)
{
    private LoginMessage.StoreMark? _unstored;

    public LoginMessage.StoreMark? Newest => _unstored ?? Read();

    public void Set(LoginMessage.StoreMark mark)
    {
        _unstored = mark;
        Save();
    }

    /// <summary>Stores the newest mark. If the store is full, the mark stays in memory.</summary>
    public void Save()
    {
        if (_unstored is { } mark && OpenObjects.TryStore(() => objects.Journal.PutSetting(Key, mark.ToBytes())) is null) _unstored = null;
    }

    private LoginMessage.StoreMark? Read() =>
        objects.Journal.TryGetSetting(Key, out var stored) && LoginMessage.TryRead(stored.Span, out var message) ? message as LoginMessage.StoreMark : null;

    private const string Key = LoginDeviceKeys.Mark;
}
