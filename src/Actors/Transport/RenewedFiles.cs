using Akka.Configuration;

namespace Hhs.Actors.Transport;

/// <summary>Certificate files that are renewed under a running node, and their contents as last read.</summary>
/// <remarks>Files that cannot be used are read again at each use: mending their owner or rights does not change their times.</remarks>
internal sealed class RenewedFiles<T>
{
    private readonly string[] _files;
    private readonly Func<T> _read;
    private readonly Action<string>? _warn;
    private readonly Lock _lock = new();
    private Stamp[] _written;
    private T _inUse;
    private string? _trouble;

    /// <summary>Reads them for the first time, and throws what that throws.</summary>
    /// <param name="files">Their paths, the certificate's first.</param>
    /// <param name="read">Reads them. Throws a <see cref="TransportException"/> or <see cref="ConfigurationException"/> that says what is wrong.</param>
    /// <param name="warn">Told once why a renewal cannot be used, and then that it is in use.</param>
    public RenewedFiles(string[] files, Func<T> read, Action<string>? warn)
    {
        (_files, _read, _warn) = (files, read, warn);
        _written = Written();
        _inUse = read();
    }

    /// <summary>The contents for a connection that begins now: the newest that could be used.</summary>
    public T Current()
    {
        lock (_lock)
        {
            var written = Written();
            if (_trouble is not null || !written.SequenceEqual(_written)) Renew(written);
            return _inUse;
        }
    }

    private void Renew(Stamp[] written)
    {
        try
        {
            (_inUse, _written) = (_read(), written);
        }
        catch (Exception failure) when (failure is TransportException or ConfigurationException)
        {
            if (failure.Message != _trouble)
                _warn?.Invoke($"The old certificate stays in use, and each connection tries the new files again: {failure.Message}");
            _trouble = failure.Message;
            return;
        }
        if (_trouble is not null) _warn?.Invoke($"The certificate in {_files[0]} is in use now");
        _trouble = null;
    }

    private Stamp[] Written() => [.. _files.Select(StampOf)];

    // Certbot and Kubernetes renew by pointing a link at other files, whose times may be the same.
    private static Stamp StampOf(string file)
    {
        try
        {
            string real = RealPath.Of(file);
            return new(real, File.GetLastWriteTimeUtc(real));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default;   // reading it says what is wrong
        }
    }

    private readonly record struct Stamp(string Path, DateTime WrittenAt);
}
