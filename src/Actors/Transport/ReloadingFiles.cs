using Akka.Configuration;
using Hhs.Actors.Transport;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Cache of certificate files, which reloads them when they are renewed while the node runs.</summary>
/// <remarks>
/// A renewal is normally detected by the files' timestamps.
/// After a failed reload, the files are read again on every use instead, because fixing their owner or permissions does not change their timestamps.
/// </remarks>
internal sealed class ReloadingFiles<T>
{
    private readonly string[] _files;
    private readonly Func<T> _read;
    private readonly Action<string>? _warn;
    private readonly Lock _lock = new();
    private Stamp[] _stamps;
    private T _current;
    private string? _lastError;

    /// <summary>Reads the files for the first time. Any exception from that read is passed to the caller.</summary>
    /// <param name="files">The paths of the files, with the certificate first.</param>
    /// <param name="read">
    /// Reads the files. Throws a <see cref="TransportException"/> or <see cref="ConfigurationException"/> that describes the problem.
    /// </param>
    /// <param name="warn">Called once with the reason why renewed files cannot be used, and again when the files are finally in use.</param>
    public ReloadingFiles(string[] files, Func<T> read, Action<string>? warn)
    {
        (_files, _read, _warn) = (files, read, warn);
        _stamps = ReadStamps();
        _current = read();
    }

    /// <summary>Returns the newest usable contents, for a new connection. Reloads the files first if they have changed.</summary>
    public T Current()
    {
        lock (_lock)
        {
            var stamps = ReadStamps();
            if (_lastError is not null || !stamps.SequenceEqual(_stamps)) Reload(stamps);
            return _current;
        }
    }

    private void Reload(Stamp[] stamps)
    {
        try
        {
            (_current, _stamps) = (_read(), stamps);
        }
        catch (Exception failure) when (failure is TransportException or ConfigurationException)
        {
            if (failure.Message != _lastError)
                _warn?.Invoke($"The old certificate stays in use, and each connection tries the new files again: {failure.Message}");
            _lastError = failure.Message;
            return;
        }
        if (_lastError is not null) _warn?.Invoke($"The certificate in {_files[0]} is in use now");
        _lastError = null;
    }

    private Stamp[] ReadStamps() => [.. _files.Select(StampOf)];

    // Returns the values by which a change of the file is detected: its real path and its timestamp.
    // The path is needed because Certbot and Kubernetes renew by pointing a symbolic link at a new file, which may have the same timestamp.
    private static Stamp StampOf(string file)
    {
        try
        {
            string real = RealPath.Resolve(file);
            return new(real, File.GetLastWriteTimeUtc(real));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;   // Ignore the error here. It occurs again when the file's content is read, and is reported then.
        }
    }

    private readonly record struct Stamp(string Path, DateTime WrittenAt);
}
